package stepper

import (
	"errors"
	"regexp"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Prediction is a quiz in which the user predicts each print of a run. A print and the entries after it are hidden
// until the user has answered.
type Prediction struct {
	t   *Travel
	cut string // says that the journal ends before the run does, "" where it has all of it
	// Next is the position of the next print, or 0 if there is none.
	Next int

	// Asked and Correct count the prints that the user has answered, and the correct answers.
	Asked, Correct int
	// Done reports whether the quiz has reached the end of the run.
	Done bool
	// Last is the most recent answer, or nil.
	Last *Guess
}

// Guess is an answer in a Prediction, with its result.
type Guess struct {
	// Text is the answer.
	Text string
	// Correct reports whether the answer matched.
	Correct bool
	// Entry is the print that the answer was for, or nil if there were no more prints.
	Entry *journal.Entry
}

// ErrNoPrints means that a run cannot be predicted because it prints nothing.
var ErrNoPrints = errors.New("this run prints nothing, so there is nothing to predict")

// ErrPrintsLater means that a run cannot be predicted because its journal is truncated before any print.
var ErrPrintsLater = errors.New("this run prints nothing before its journal is truncated, so there is nothing to " +
	"predict; use fewer records so that the whole run fits in the journal")

// NewPrediction starts a quiz at the position of t, or at the beginning if no print follows that position. The Repeat
// may be nil. The error is ErrNoPrints or ErrPrintsLater.
func NewPrediction(t *Travel, r *Repeat) (*Prediction, error) {
	p := &Prediction{t: t, cut: r.Truncated()}
	if p.Next = p.printAfter(t.Pos); p.Next == 0 {
		p.Next = p.printAfter(0)
		switch {
		case p.Next == 0 && p.cut != "":
			return nil, ErrPrintsLater
		case p.Next == 0:
			return nil, ErrNoPrints
		}
		t.GoTo(0)
	}
	t.cover(p.Next - 1)
	return p, nil
}

// printAfter is the first entry after n that prints something to be seen, 0 when there is none.
func (p *Prediction) printAfter(n int) int {
	for i := n; i < len(p.t.All); i++ {
		if e := p.t.All[i]; e.Kind == journal.Print && strings.TrimSpace(e.Text) != "" {
			return i + 1
		}
	}
	return 0
}

// Expects reports whether an answer matches the next print, ignoring commas, quotes and extra spaces.
func (p *Prediction) Expects(said string) bool {
	return p.Next > 0 && alike(said, p.t.All[p.Next-1].Text)
}

// Answer scores an answer and moves to the print that it was for.
func (p *Prediction) Answer(said string) {
	g := &Guess{Text: draw.OneLine(said)}
	p.Last = g
	if p.Next == 0 {
		g.Correct, p.Done = isNothing(said), true
		p.End()
		return
	}
	g.Entry = p.t.All[p.Next-1]
	g.Correct = p.Expects(said)
	p.Asked++
	if g.Correct {
		p.Correct++
	}
	at := p.Next
	if p.Next = p.printAfter(at); p.Next > 0 {
		p.t.cover(p.Next - 1)
	} else {
		p.t.cover(len(p.t.All))
	}
	p.t.GoTo(at)
	if p.Next == 0 && p.cut != "" { // what prints then nobody can tell
		p.Done = true
		p.End()
	}
}

// End reveals the whole journal.
func (p *Prediction) End() { p.t.uncover() }

// Score returns the score so far, for example "3 of 4".
func (p *Prediction) Score() string { return strconv.Itoa(p.Correct) + " of " + strconv.Itoa(p.Asked) }

// Summary returns the final score as a sentence. It also explains if a truncated journal ended the quiz.
func (p *Prediction) Summary() string {
	if p.Done && p.cut != "" {
		return "Later output cannot be predicted. " + p.cut + " " + p.scored()
	}
	return p.scored()
}

func (p *Prediction) scored() string {
	if p.Asked == 0 {
		return "You made no predictions."
	}
	return "You predicted " + strconv.Itoa(p.Correct) + " of " + plural.Count(p.Asked, "line") + " correctly."
}

// NothingMore is the correct answer when the run has no more prints.
const NothingMore = "nothing more"

func isNothing(said string) bool {
	s := strings.ToLower(strings.TrimRight(bare(said), "."))
	return s == NothingMore || s == "nothing"
}

// alike reports whether a print was predicted: spaces, commas and quotes do not count.
func alike(said, printed string) bool { return bare(said) == bare(printed) }

var (
	unmarked = strings.NewReplacer("<nil>", "nil", `"`, "", "'", "", "`", "", "“", "", "”", "", "’", "", ",", " ")
	tight    = regexp.MustCompile(` ?([][(){}:]) ?`)
)

func bare(s string) string { return tight.ReplaceAllString(draw.Words(unmarked.Replace(s)), "$1") }

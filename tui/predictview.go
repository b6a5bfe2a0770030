package tui

import (
	"strconv"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// quiz lets the learner predict what a run prints.
type quiz struct {
	bench      *workbench
	prediction *stepper.Prediction // nil while nothing is predicted
	answer     *prompt.Field       // what is typed as the next print
}

// reason says why nothing can be predicted.
func (q *quiz) reason() string {
	b := q.bench
	switch {
	case b.job != nil:
		return "Main is running. Press esc to stop it."
	case b.describe().Grading:
		return "Wait for grading to finish."
	case b.predictsMain():
		return ""
	}
	return b.noJournal()
}

// predictsMain reports whether it is a run of Main that is to be predicted: what is graded prints
// little of interest.
func (b *workbench) predictsMain() bool {
	d := b.describe()
	return d.NeedsMain && d.HasMain && b.ui.set.stepMain != nil
}

// start begins to predict the run, or runs Main for it.
func (q *quiz) start() tea.Cmd {
	b := q.bench
	if b.predictsMain() {
		return b.runProgram(b.ui.set.stepMain, func(ran Ran, stopped bool) {
			b.storeMain(ran)
			if err := q.begin(); err != nil {
				b.showOutput(stopped)
				b.ui.notice = draw.ErrorNotice(err)
				if b.Failed {
					b.ui.notice = "Main failed before it printed anything, so there is nothing to predict."
				}
			}
		})
	}
	if err := q.begin(); err != nil {
		b.ui.notice = draw.ErrorNotice(err)
	}
	return nil
}

// begin begins where the stepper is.
func (q *quiz) begin() error {
	b := q.bench
	b.Playing = 0
	p, err := stepper.NewPrediction(b.Travel, b.Repeat)
	if err != nil {
		return err
	}
	q.prediction, q.answer, b.below, b.asking = p, prompt.NewField(""), 0, true
	b.Journal.ShowOutput, b.Journal.Filter, b.zoom = false, "", false
	b.ui.notice = "Type the next line of output. Press → to step toward the next print."
	b.showSource()
	if b.Moved(); b.Travel.Pos == 0 {
		b.Text.Top = b.Source.BodyStart()
	}
	return nil
}

// submit takes what the learner says.
func (q *quiz) submit(said string) {
	b := q.bench
	q.prediction.Answer(said)
	q.answer = prompt.NewField("")
	b.below = len(q.told(b.ui.w))
	b.Moved()
	if !q.prediction.Done {
		return
	}
	sign, say := "✓ ", "There is no more output. "
	if !q.prediction.Last.Correct {
		sign = "✗ "
	}
	if e := q.prediction.Last.Entry; e != nil { // the journal ends here
		say = "The program printed " + draw.Truncate(draw.OneLine(e.Text), valueview.SentenceWidth) + ". "
	}
	say = sign + say
	b.ui.notice = say + q.close()
}

// end ends predicting before the run does.
func (q *quiz) end() { q.bench.ui.notice = q.close() }

func (q *quiz) close() (say string) {
	b := q.bench
	say = q.prediction.Summary() + " Press w to try again."
	if b.Failed {
		say += " Main failed: press 5 and then o to see the error."
	}
	q.prediction.End()
	q.prediction, b.below, b.asking = nil, 0, false
	return say
}

// strip is what is under the panes: what came of the last answer, where the run is, and the
// next question.
func (q *quiz) strip(w int) []string {
	b := q.bench
	var lines []string
	for _, l := range q.told(w) {
		lines = append(lines, draw.Fit(" "+l, w))
	}
	at := draw.Muted.Render(b.Travel.Status())
	if e := b.Travel.Current(); e != nil {
		at += "  " + b.Travel.Describer().Describe(e)
	}
	if b.ui.notice != "" {
		at = draw.Notice.Render(b.ui.notice)
	}
	score := ""
	if q.prediction.Asked > 0 {
		score = "  " + q.prediction.Score() + " correct "
	}
	return append(lines, draw.Justify(" "+at, draw.Title.Render(score), w),
		draw.Fit(" "+q.answer.Render("What is printed next? ", w-2), w))
}

// told says what came of the last answer: for a wrong one, what printed and why.
func (q *quiz) told(w int) []string {
	b := q.bench
	g := q.prediction.Last
	if g == nil || g.Entry == nil {
		return nil
	}
	text := draw.OneLine(g.Entry.Text)
	at := draw.Muted.Render("  " + g.Entry.At)
	if g.Correct {
		return []string{draw.Justify(draw.Success.Render("✓ printed   ")+text, at, w-2)}
	}
	lines := []string{
		draw.Justify(draw.Failure.Render("✗ printed   ")+draw.Selected.Render(text), at, w-2),
		draw.Truncate("  predicted "+g.Text, w-2),
	}
	if s := b.Source.StatementAt(g.Entry.At); s != "" {
		lines = append(lines, draw.Truncate("  line      "+draw.Code.Render(s), w-2))
	}
	word, causes := b.Travel.All.Causes(g.Entry, b.Source)
	tell := stepper.Describer{Entries: b.Travel.All, Keys: b.Travel.Keys}
	for _, e := range causes {
		at := "  entry " + strconv.Itoa(int(e.ID))
		if n := b.Source.LineOf(e); n > 0 {
			at = "  line " + strconv.Itoa(n) + "," + at[1:]
		} else if b.Source.TextOf(e) != "" {
			at = "  " + e.At + "," + at[1:]
		}
		lines = append(lines, draw.Justify("  "+draw.Fit(word, 10)+tell.Describe(e), draw.Muted.Render(at), w-2))
		word = ""
	}
	return lines
}

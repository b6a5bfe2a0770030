package grade

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// explain turns an error into sentences and the place of the first in the learner's file.
func explain(err error) (text, at string) {
	var te *rama.TopologyError
	if errors.As(err, &te) {
		if te.Topology == "" { // a client's read
			return te.Text, te.At
		}
		return "The topology " + te.Topology + " failed: " + te.Text, te.At
	}
	for i, m := range dataflow.Mistakes(err) {
		switch {
		case i == 0:
			text, at = m.Text, m.At
		case m.At != "" && own(m.At):
			text += "\nAlso at " + m.At + ": " + m.Text
		default:
			text += "\nAlso: " + m.Text
		}
	}
	return text, at
}

// slips are what looks like a slip in the learner's file, such as a text that is the name of a variable without its
// sign: it is seldom something else that is wrong. They are told with the first finding after they were seen, and not
// with those of later checks, which are about something else.
type slips struct {
	seen    int // how many were told, or told before
	finding string
	with    []dataflow.Mistake
}

// mayExplain reports whether a probable mistake can be the cause of a failed check.
func mayExplain(w dataflow.Mistake) bool { return own(w.At) && runenv.IsUsed(w.At) }

// before puts the slips before a finding. The place is that of the first, unless failedAt is set: the code is then
// known to have failed at the given place, whereas a slip is only a suspicion.
func (s *slips) before(c *Check, failedAt bool) {
	finding, at := c.Finding, c.At
	if all := runenv.ProbableMistakes(); finding != s.finding {
		s.with, s.finding, s.seen = all[min(s.seen, len(all)):], finding, len(all)
	}
	var told []string
	for _, w := range s.with {
		switch {
		case !mayExplain(w):
			continue
		case told == nil && (!failedAt || w.At == at):
			at = w.At
			told = append(told, asSentence(w.Text))
		default:
			told = append(told, w.String())
		}
		c.slipAt = cmp.Or(c.slipAt, w.At)
	}
	if slices.Contains(slipCodes, c.Code) { // the grader has seen it, too, and may not know the place
		c.At, c.slipAt = cmp.Or(c.At, at), cmp.Or(c.At, at)
		return
	}
	c.Finding, c.At = strings.Join(append(told, finding), "\n"), at
}

// slipCodes are the findings of this package that describe a slip themselves.
var slipCodes = []string{"no-sign", "sign-in-key", "hashes-nothing"}

// failedAt reports whether the journal has an error at a place in the learner's files.
func (t *T) failedAt(at string) bool {
	return own(at) && slices.ContainsFunc(t.recorded(), func(e *journal.Entry) bool {
		return e.At == at && (e.Kind == journal.Fail || e.Kind == journal.Error || e.Why == journal.PhaseFailed)
	})
}

// withOtherWarnings appends the warnings that no finding has yet to the first failed check, without changing its place.
// These are mainly the warnings in unused code, those without a place, and the differences from Rama.
func withOtherWarnings(o outcome, why history.Explanation) outcome {
	failed := o.failure()
	text := failed.Finding
	for _, w := range runenv.Warnings() {
		// A grader that points at a slip has described it in its own words.
		told := w.At == failed.At && slices.Contains(runenv.ProbableMistakes(), w) && mayExplain(w) ||
			slices.ContainsFunc(o.Checks, func(c Check) bool {
				return strings.Contains(c.Finding, w.Text) || strings.Contains(c.Finding, asSentence(w.Text))
			})
		if !told && !why.Excludes(w.At) && (w.At == "" || own(w.At)) {
			text += "\nWarning: " + w.String()
		}
	}
	return o.withFinding(failed.At, text)
}

// ownDifferences returns the differences from Rama in the learner's files.
func ownDifferences() (out []string) {
	for _, w := range runenv.Differences() {
		if own(w.At) {
			out = append(out, w.String())
		}
	}
	return out
}

// show prints a Go value as the engine prints it.
func show(v any) string {
	c, err := value.From(v)
	if value.HoldsFunction(err) {
		return "a function, or a collection that contains one"
	}
	if err != nil {
		return "a Go value: " + err.Error()
	}
	return value.String(c)
}

// matches is like rama.Equal, but does not panic. A result that cannot be converted fails its check, and show explains
// why.
func matches(got, want any) bool {
	equal, err := value.EquivalentGo(got, want)
	return err == nil && equal
}

// ownFile is the name of the file that an exercise starts with.
const ownFile = "main.go"

var placeInText = regexp.MustCompile(`(Also at )?([\w./-]+\.go:\d+(?::\d+)?): `)

// placed is a finding without the places that stand before what an error says: the first in the
// learner's file is that of the check, when it has none; those in the grader's files say nothing to
// the learner.
func placed(text, at string) (string, string) {
	if at != "" && !own(at) {
		at = ""
	}
	text = placeInText.ReplaceAllStringFunc(text, func(m string) string {
		parts := placeInText.FindStringSubmatch(m)
		place := parts[2]
		switch {
		case !own(place), place == at:
		case at == "":
			at = place
		default:
			return m
		}
		if parts[1] != "" {
			return "Also: "
		}
		return ""
	})
	return text, at
}

// own reports whether a place is in the learner's files.
func own(place string) bool { return runenv.IsOwn(place) }

package tui

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/internal/answertest"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// firstDifference returns the words of the first unequal leaves of two printed values. Of an element that only one
// value has, it returns the first leaf.
func firstDifference(want, got string) (words []string) {
	a, errA := value.Parse(want)
	b, errB := value.Parse(got)
	if errA != nil || errB != nil {
		at := brief.CommonPrefix(want, got)
		return []string{wordPattern.FindString(want[at:]), wordPattern.FindString(got[at:])}
	}
	for c := range brief.Changes(a, b) {
		sides := []any{c.Old, c.New}
		if c.InSet {
			sides = c.Path[len(c.Path)-1:]
		} else if c.Added {
			sides = sides[1:]
		} else if c.Removed {
			sides = sides[:1]
		}
		for _, v := range sides {
			for !brief.IsLeaf(v) && !brief.IsEmpty(v) {
				v = brief.First(v, 1)[0].Value
			}
			if _, isID := v.(uuid.UUID); !isID { // it is shown by name
				words = append(words, wordPattern.FindAllString(value.String(v), -1)...)
			}
		}
		break
	}
	return words
}

var wordPattern = regexp.MustCompile(`[\pL\pN]+`)

// The first difference is never cut. The log says how often it and the deciding statement need no scrolling at 80 × 24.
func TestFirstScreenOfWrongAnswers(t *testing.T) {
	suite.OnlyLong(t)
	const lastChapter, targetPercent = "07", 90
	box := layout(80, 24, arrangement{focus: pane.Verdict, promptRows: 1}).panes[0].inner()
	box.h-- // the last row has the keys
	verdicts := answertest.Open(t)
	var answers, differences, statements, both, advice share
	for _, e := range exercises.All().Exercises {
		if e.Dir[:2] > lastChapter {
			continue
		}
		for _, w := range e.Wrong() {
			a := attemptOf(w.Text, verdicts.Of(t, e.ID, w))
			c, keys := a.Failed()[0], verdictview.Keys{Own: true, Continuation: "Press n."}
			text := tuitest.PlainLines(new(verdictview.View).Render(box.w-2, far, a, keys))
			rows := strings.Split(text, "\n")
			difference, statement := differenceEnd(rows, c.Check), statementEnd(rows)
			if difference < 0 {
				t.Errorf("%s/%s lacks %q:\n%s", e.ID, w.Name, firstDifference(c.Want, c.Got), text)
			}
			fits := max(difference, statement) <= box.h
			differences.add(difference > 0, difference <= box.h)
			statements.add(statement > 0, statement <= box.h)
			both.add(difference > 0 && statement > 0, fits)
			answers.add(true, fits)
			_, rest := traceview.FirstSentence(c.Finding)
			start := strings.Join(strings.Fields(brief.Prefix(rest, box.w/2)), "")
			screen := strings.Join(strings.Fields(strings.Join(rows[:min(len(rows), box.h)], "")), "")
			advice.add(rest != "" && c.Trace != nil, strings.Contains(screen, start))
			if !fits {
				t.Logf("%s/%s needs %d rows", e.ID, w.Name, max(difference, statement))
			}
		}
	}
	t.Logf("visible in %d rows: differences %v, statements %v, both %v, all answers %v, advice %v",
		box.h, differences, statements, both, answers, advice)
	if both.of == 0 || 100*both.n < targetPercent*both.of {
		t.Errorf("both are visible in %v verdicts", both)
	}
	if 100*advice.n < targetPercent*advice.of {
		t.Errorf("the advice starts on the first screen in %v verdicts", advice)
	}
}

// share counts the cases in which something holds.
type share struct{ n, of int }

func (s *share) add(applies, holds bool) {
	if applies {
		s.of++
	}
	if applies && holds {
		s.n++
	}
}

func (s share) String() string { return fmt.Sprintf("%d of %d", s.n, s.of) }

// differenceEnd returns the number of rows up to the end of the first difference: 0 if the check compares nothing, and
// -1 if the comparison lacks the difference.
func differenceEnd(rows []string, c grade.Check) int {
	if c.Want == "" && c.Got == "" {
		return 0
	}
	from := slices.IndexFunc(rows, regexp.MustCompile(`^ +want( |$)`).MatchString)
	_, advice := traceview.FirstSentence(c.Finding)
	missing := append(firstDifference(c.Want, c.Got), "got")
	for i := from; i >= 0 && i < len(rows); i++ {
		if decidingRow.MatchString(rows[i]) || strings.HasPrefix(advice, strings.TrimSpace(rows[i])) {
			break
		}
		missing = slices.DeleteFunc(missing, func(word string) bool { return strings.Contains(rows[i], word) })
		if len(missing) == 0 {
			return i + 1
		}
	}
	return -1
}

var decidingRow = regexp.MustCompile(`^    [ ▸] +\d+ │ `)

// statementEnd returns the number of rows up to the start of the deciding statement's result, or 0 if there is none.
func statementEnd(rows []string) int {
	i := slices.IndexFunc(rows, decidingRow.MatchString)
	for i >= 0 && i < len(rows) && strings.Contains(rows[i], " │ ") {
		i++
	}
	return i + 1
}

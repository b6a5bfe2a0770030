package stepper

import (
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// DescribeAttempts describes how often a record has failed and when it is retried. The time now is in milliseconds.
func DescribeAttempts(f journal.Failing, now int64) string {
	s := "failed once"
	if f.Attempts > 1 {
		s = fmt.Sprintf("failed %d times", f.Attempts)
	}
	switch {
	case f.GivenUp:
		return s + ", abandoned"
	case f.NextMillis == 0:
		return s + ", retrying now"
	}
	return s + ", retry " + in(f.NextMillis-now)
}

// in says how long something is off.
func in(millis int64) string {
	if millis <= 0 {
		return "now"
	}
	if millis < 1000 {
		return fmt.Sprintf("in %d ms", millis)
	}
	return "in " + (time.Duration(millis) * time.Millisecond).Round(100*time.Millisecond).String()
}

// failures says what fails here, in lines that stand under the partitions, about as many as most. With
// canSkip it says which record is skipped.
func failures(t *Travel, m *journal.Module, w, most int, canSkip bool) []string {
	var out []string
	if t.Sampled != nil {
		return t.Sampled.DrawProblems(w, most)
	}
	if len(m.Failing) == 0 {
		return out
	}
	now := t.Now()
	next, _ := t.FailingRecord()
	for i, f := range m.Failing {
		if left := len(m.Failing) - i; i > 0 && len(out)+2 > most {
			return append(out, draw.Failure.Render(draw.Truncate("✗ "+plural.Count(left, "more record"), w)))
		}
		text := fmt.Sprintf("%s #%d of task %d %s", f.Depot, f.Offset, f.Task, DescribeAttempts(f, now))
		if canSkip && f.Work == next.Work {
			text += " · K to skip"
		}
		for _, l := range draw.Indent(draw.Wrap(text, w-2), "✗ ") {
			out = append(out, draw.Failure.Render(l))
		}
		for _, l := range draw.TruncateLines(draw.Wrap(t.Keys.Abbreviate(FailureReason(f)), w-2), reasonLines, w-2) {
			out = append(out, draw.Muted.Render("  "+l))
		}
	}
	return out
}

const reasonLines = 3 // of each error

// FailureReason returns the error of a record's last attempt, preceded by its source position if that is known.
func FailureReason(f journal.Failing) string {
	if f.At == "" {
		return draw.OneLine(f.Text)
	}
	return f.At + ": " + draw.OneLine(f.Text)
}

// Now returns the time, in milliseconds, of the most recent entry that has one.
func (t *Travel) Now() int64 {
	for n := t.Pos; n > 0; n-- {
		if at := t.All[n-1].Millis; at != 0 {
			return at
		}
	}
	return 0
}

// FailingRecord returns the record that a skip would apply to: that of the current entry if it is failing, and
// otherwise the one that has been failing longest.
func (t *Travel) FailingRecord() (f journal.Failing, ok bool) {
	m := t.Module("")
	if m == nil || len(m.Failing) == 0 {
		return f, false
	}
	if e := t.Current(); e != nil {
		i := slices.IndexFunc(m.Failing, func(f journal.Failing) bool {
			return f.Task == e.Task && f.Offset == e.Offset && (e.Object == f.Depot || e.Kind == journal.Event)
		})
		if i >= 0 {
			return m.Failing[i], true
		}
	}
	return m.Failing[0], true
}

// SkipPosition returns the position of the last entry that skips a record, or 0 if there is none.
func (t *Travel) SkipPosition(w journal.Work) int {
	for i, e := range slices.Backward(t.All) {
		if e.Kind == journal.Skip && e.Work() == w {
			return i + 1
		}
	}
	return 0
}

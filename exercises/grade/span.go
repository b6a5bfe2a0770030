package grade

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
)

// Span is a part of a run, such as the processing of one input. The zero Span stands for a part that was not recorded.
type Span struct {
	journal  *journal.Recorder
	from, to int64 // the length of the journal before and after
}

// Span calls f, and returns the part of the run that f has caused. See During.
func (t *T) Span(f func()) Span {
	from := t.journal.Len()
	f()
	return Span{t.journal, int64(from), int64(t.journal.Len())}
}

// During states that the following comparisons are about the results of s, so that a failure is traced from there. Use
// it if other inputs have run before or after. If nothing was recorded in s, the failure has no trace. During has no
// effect once the check has failed.
func (c *C) During(s Span) {
	if c.check.Status == Passed {
		c.span = &s
	}
}

// followsEarlierRecord reports whether the check's span has a record, but an explanation starts at an earlier one
// without evidence against it.
func (e *evidence) followsEarlierRecord(why history.Explanation) bool {
	hasRecord := e.span.to > 0 && e.lastInput() > e.span.from
	if !hasRecord || len(why.Suspects) == 0 {
		return false
	}
	return why.Suspects[0].Entry <= e.span.from && why.Caret() == ""
}

// restrictTo removes what happened after s, and treats what happened before s as checked.
func (e *evidence) restrictTo(s Span) {
	if s.journal != e.journal || s.from == s.to && s.to < journal.DefaultLimit {
		e.entries = nil
		return
	}
	earlier, _ := slices.BinarySearch(e.passes, s.from)
	e.entries, e.passes = e.entries[:s.to], append(e.passes[:earlier:earlier], s.from)
	e.span = s
}

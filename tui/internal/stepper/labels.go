package stepper

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// NameIDs makes the panes show UUIDs by the names that a grader or Main gave them.
func (t *Travel) NameIDs(names []grade.NamedID) {
	t.IDs = names
	t.applyNames()
}

func (t *Travel) applyNames() {
	if len(t.IDs) > 0 {
		SetNames(t.Keys.Names(), t.IDs, t.Pos)
	}
}

// SetNames gives each UUID the name that it has at a position in the journal, or else its first name.
func SetNames(names *idnames.Table, ids []grade.NamedID, pos int) {
	for _, n := range slices.Backward(ids) {
		names.Set(n.UUID(), n.Name)
	}
	for _, n := range ids {
		if n.From <= pos {
			names.Set(n.UUID(), n.Name)
		}
	}
}

// MarkWrong marks the value that a check has rejected, at the current position only. If the check names no PState
// value, the panes show what the current record or query is about to return.
func (t *Travel) MarkWrong(l grade.Labels) {
	t.wrong, t.wrongAt, t.laterResult = nil, t.Pos, nil
	checked := slices.Min(append(slices.Collect(maps.Values(l.Failed)), t.Limit))
	if len(l.Failed) > 0 && l.PState == "" {
		t.laterResult = t.resultUntil(checked)
	}
	parsed, _ := value.Parse(l.Keys)
	list, ok := parsed.(*value.List)
	if m := t.Module(""); !ok || m == nil || m.Name != l.Module || m.PStates[l.PState] == nil {
		return
	}
	keys := value.ElemsOf(list)
	wrong := &journal.Matches{Module: l.Module, PState: l.PState, Task: l.Task, Locations: [][]any{keys}}
	if e := t.Current(); e != nil && isMisplaced(e, wrong) && len(keys) == 1 && len(e.Path) > 1 {
		keys = e.Path[:2] // the field that the write was meant for
		wrong.Locations[0] = keys
	}
	defer t.GoTo(t.Pos)
	t.GoTo(checked)
	if m := t.fold.Modules[l.Module]; m != nil && m.PStates[l.PState] != nil {
		t.wrong = wrong
		t.wrongValue, _ = brief.At(m.PStates[l.PState].Tasks[l.Task], keys...)
	}
}

// resultUntil returns the last result of the current journey after the position and up to entry n, or nil.
func (t *Travel) resultUntil(n int) *journal.Entry {
	if t.Pos == 0 || t.routes().journeys[t.Pos-1] == nil {
		return nil
	}
	for _, e := range slices.Backward(*t.routes().journeys[t.Pos-1]) {
		if isResult(e) && int64(t.Pos) < e.ID && e.ID <= int64(n) {
			return e
		}
	}
	return nil
}

// isResult reports whether e returns a value to a client.
func isResult(e *journal.Entry) bool {
	return e.Kind == journal.AckReturn || e.Kind == journal.Answer && e.Text == ""
}

// showsLaterResult reports whether the panes show laterResult. They must not give it away during a prediction.
func (t *Travel) showsLaterResult() bool { return t.laterResult != nil && t.AtCheck() && !t.Covered }

// showsWrong reports whether the panes mark a value that a check has rejected.
func (t *Travel) showsWrong() bool {
	marked, _ := t.marked()
	return marked != nil && marked == t.wrong
}

// isMisplaced reports whether e writes the key of a wrong value, but not on the task where clients read it.
func isMisplaced(e *journal.Entry, wrong *journal.Matches) bool {
	keys := wrong.Locations[0]
	elsewhere := e.Kind == journal.Write && e.Object == wrong.PState && e.Task != wrong.Task
	return elsewhere && len(keys) > 0 && len(e.Path) > 0 && value.Equal(e.Path[0], keys[0])
}

// StartAtTest moves the initial position to the read of a TestPState that returned what a failed check got, if there
// is one. later are the checks that follow it.
func (t *Travel) StartAtTest(c grade.Check, later []grade.Check, l grade.Labels) {
	end, skip := l.Failed[c.Name], 0
	for _, other := range later { // a grader may read several times, and then check each result
		if l.Failed[other.Name] == end && other.Got == c.Got {
			skip++
		}
	}
	for n := min(end, len(t.All)); n > 0 && skip >= 0 && isTestPState(t.All[n-1].Module); n-- {
		e := t.All[n-1]
		returned := value.String(value.NewList(e.Vals...)) == c.Got || len(e.Vals) == 1 && value.String(e.Vals[0]) == c.Got
		if e.Kind == journal.Select && returned || e.Kind == journal.Error && c.Got == "" {
			t.rest = n
			t.GoTo(n)
			skip--
		}
	}
}

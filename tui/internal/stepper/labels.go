package stepper

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// NameIDs makes the panes show UUIDs by the names that a grader gave them.
func (t *Travel) NameIDs(names []grade.NamedID) {
	t.names = names
	t.applyNames()
}

// applyNames gives each UUID the name that it has at the position, or else its first name.
func (t *Travel) applyNames() {
	for _, n := range slices.Backward(t.names) {
		t.Keys.Name(n.ID, n.Name)
	}
	for _, n := range t.names {
		if n.From <= t.Pos {
			t.Keys.Name(n.ID, n.Name)
		}
	}
}

// MarkWrong marks the value that a check has rejected, at the current position only. It marks nothing if the value
// changes later, because the check may then have seen another one.
func (t *Travel) MarkWrong(l grade.Labels) {
	t.wrong, t.wrongAt = nil, t.Pos
	parsed, _ := value.Parse(l.Keys)
	list, ok := parsed.(*value.List)
	if m := t.Module(""); !ok || m == nil || m.Name != l.Module || m.PStates[l.PState] == nil {
		return
	}
	keys := value.ElemsOf(list)
	read := func() (v any) {
		if p := t.fold.Modules[l.Module].PStates[l.PState]; p != nil {
			v, _ = valueview.At(p.Tasks[l.Task], keys...)
		}
		return v
	}
	now := read()
	defer t.GoTo(t.Pos)
	t.GoToEnd()
	if value.Equal(now, read()) {
		t.wrong = &journal.Matches{Module: l.Module, PState: l.PState, Task: l.Task, Locations: [][]any{keys}}
	}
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

// tasksOfWrong returns the task of the marked wrong value, and those of the current record. It is nil without a mark.
func (t *Travel) tasksOfWrong() []int {
	if m, _ := t.marked(); m == nil || m != t.wrong {
		return nil
	}
	tasks := append(t.currentRoute(), t.wrong.Task)
	slices.Sort(tasks)
	return slices.Compact(tasks)
}

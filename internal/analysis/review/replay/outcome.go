package replay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// Outcome is what one call did in a replay. The events of concurrent calls all belong to the last of them.
type Outcome struct {
	*Call
	// Record is what an append sent, with the generated values of this replay.
	Record  any
	facts   *facts // of Record
	pending engine.Pending
	Acks    task.Acks
	Values  []any
	Err     error
	// Failure is the last error of a statement, and Failures counts such errors.
	Failure  *task.Failure
	Failures int
	Entries  []*journal.Entry
	Accesses []task.Access
	// State is the state after a write. Only playAll sets it.
	State []Leaf
}

// PStateOf returns the PState of an access.
func PStateOf(a task.Access) Object { return Object{a.Module, a.PState} }

// Changes reports whether a journal entry is a write that has an effect.
func Changes(e *journal.Entry) bool {
	switch {
	case e.Kind != journal.Write:
		return false
	case e.Container == journal.InSet && !e.Removed:
		return e.Old == nil
	}
	return e.Removed || !value.Equal(e.Old, e.New)
}

// Overlap reports whether one path of keys starts with the other.
func Overlap(a, b []any) bool {
	n := min(len(a), len(b))
	return slices.EqualFunc(a[:n], b[:n], value.Equal)
}

// Since returns the journal entries and the accesses from the given call on.
func (p *Replay) Since(c *Call) (entries []*journal.Entry, accesses []task.Access) {
	for _, o := range p.Outcomes[max(0, slices.Index(p.Outcomes, p.Of(c))):] {
		entries, accesses = append(entries, o.Entries...), append(accesses, o.Accesses...)
	}
	return entries, accesses
}

// Trail is equal for calls of one shape that accessed PStates in the same statements.
func (o *Outcome) Trail() string {
	var lines []string
	for _, a := range o.Accesses {
		lines = append(lines, a.At)
	}
	slices.Sort(lines)
	return o.Shape() + strings.Join(slices.Compact(lines), " ")
}

// Has reports whether the call led to a journal entry of the given kind.
func (o *Outcome) Has(kind journal.Kind) bool {
	return slices.ContainsFunc(o.Entries, func(e *journal.Entry) bool { return e.Kind == kind })
}

// SameData reports whether two accesses overlap.
func SameData(a, b task.Access) bool {
	return PStateOf(a) == PStateOf(b) && a.Task == b.Task && Overlap(a.Keys, b.Keys)
}

// DescribeFault returns a noun phrase for the fault of a traced replay.
func (p *Replay) DescribeFault() string {
	f := p.Faults[0]
	switch f.Kind {
	case sched.Stop:
		return fmt.Sprint("a crash on task ", f.Task)
	case sched.Rerun:
		return fmt.Sprint("a rerun on task ", f.Task)
	}
	for _, e := range p.Entries {
		if at := p.Entry(e.Cause).At; e.Kind == journal.Fault && at != "" {
			return "the loss of the hop at " + report.LineOf(at)
		}
	}
	return "the loss of a hop"
}

// Shrinks reports whether a call removed more stored data than it added.
func (o *Outcome) Shrinks() bool {
	n := 0
	for _, e := range lists.Filter(o.Entries, Changes) {
		if e.Removed {
			n--
		} else {
			n += cmp.Compare(max(1, len(fields.ScalarsOf(e.New))), len(fields.ScalarsOf(e.Old)))
		}
	}
	return n < 0
}

// Moves reports whether the record's processing has several steps, between which another record can run.
func (o *Outcome) Moves() bool { return o.Has(journal.Hop) || o.Has(journal.Phase) }

// AckValues returns the values in the answer to an append.
func AckValues(answer any) (out []any) {
	acks, _ := answer.(task.Acks)
	for _, a := range acks {
		out = append(out, a.V)
	}
	return out
}

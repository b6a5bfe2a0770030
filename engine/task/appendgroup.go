package task

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
)

// A group is an append of several records to one partition. It has one ID, one receipt and one answer, which saves most
// of the work of an import. A task stores all of its records in one event, or none.

// ErrUngrouped is the answer to a group whose records must be appended one by one.
var ErrUngrouped = fmt.Errorf("%w: the depot does not accept this group of records", ErrNotStored)

// TakesGroups reports whether the records of a depot can share an answer, and whether a client can compute their
// partitions. A stream topology or a migration can fail on each record separately.
func (p *Program) TakesGroups(name string) bool {
	i := slices.IndexFunc(p.Depots, func(d Depot) bool { return d.Name == name })
	reads := func(s Stream) bool {
		return slices.ContainsFunc(s.Sources, func(s Source) bool { return s.Depot == i })
	}
	return i >= 0 && !p.Depots[i].needsCode() && p.Depots[i].Migration == nil && !slices.ContainsFunc(p.Streams, reads)
}

// unpackGroup stores all records of a group but the last, and makes that one the record of m. It returns false if it
// has refused the group. Only a task knows whether a depot without a partitioner has a migration.
func (t *Task) unpackGroup(d *depot.Partition, m *Append) bool {
	declared := &t.th.env.Program.Depots[m.Depot]
	if !t.th.env.Program.TakesGroups(declared.Name) {
		t.th.answer(m.Reply, nil, ErrUngrouped)
		return false
	}
	for i, v := range m.Group {
		if i > 0 {
			offset, _ := t.store(d, m)
			t.traceGrouped(m, offset)
		}
		if m.Value = v; declared.partitioned() {
			m.Key, _ = fieldOf(v, declared.Field)
		}
	}
	return true
}

// traceGrouped traces a record that is not the last of its group, if it is sampled.
func (t *Task) traceGrouped(m *Append, offset int64) {
	if !t.tracing {
		return
	}
	w := waiting{depot: m.Depot, offset: offset}
	if t.traceAppend(m, &w); w.traced && m.Level == FullAck {
		t.traceAnswer(&w, nil)
	}
}

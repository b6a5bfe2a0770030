package task

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// A trace can cross from module A to module B in two ways: A appends to a depot of B, or B mirrors a depot of A.

// When a module appends to another module's depot, it does not yet know which offset the record will get. The trace
// link then holds unknownOffset.
const unknownOffset = -1

// leaves adds a trace span for an append to another module's depot. It returns the trace link to send with the record.
func (e *traced) leaves(th *Thread, at, why string, to *Mirror, partition int) *trace.Link {
	th.left++
	s := trace.Span{
		ID: max(1, topology.Mix(topology.Mix(e.ID)+th.start+th.left)), Parent: e.ID, Kind: trace.Hop,
		Task: e.Task, To: e.Task, At: at, Why: why, Other: &trace.Link{
			Module: to.Module, Record: trace.Record{Depot: to.Object, Partition: partition, Offset: unknownOffset},
		},
	}
	e.children = append(e.children, s)
	p := th.env.Program
	return &trace.Link{Module: p.Name, Of: p.ID, Record: e.of, Span: s.ID}
}

// tracedOf returns the traced offsets in [from, to), for this task's partition of the depot.
func (t *Task) tracedOf(depot int, from, to int64) []int64 {
	if !t.tracing {
		return nil
	}
	rec := t.recordAt(depot, t.ID, from)
	var out []int64
	for _, r := range t.th.env.Traces.Within(rec.Depot, rec.Partition, from, to) {
		out = append(out, r.Offset)
	}
	oneIn := t.options[depot].TraceOneIn
	// Env.Traces keeps only recent traces. To find the older ones, compute again which offsets were sampled for
	// tracing.
	for ; oneIn > 0 && rec.Offset < to; rec.Offset++ {
		if rec.Picked(oneIn) && !slices.Contains(out, rec.Offset) {
			out = append(out, rec.Offset)
		}
	}
	slices.Sort(out)
	return out
}

// traceFrom starts a local trace for each of the given records of a mirrored depot. Each new trace links to the
// record's original trace in the module that owns the depot.
func (t *Task) traceFrom(depot, partition int, offsets []int64) {
	env := t.th.env
	for _, offset := range offsets {
		rec := t.recordAt(depot, partition, offset)
		if env.Traces.Has(rec) { // another topology has already fetched the record
			continue
		}
		env.Traces.Open(rec)
		t.tracing = true
		from := env.Program.Depots[depot].Mirror
		original := trace.Record{Depot: from.Object, Partition: partition, Offset: offset}
		link := &trace.Link{Module: from.Module, Record: original, Span: rootSpanID(original)}
		if p, _, err := env.peer(from.Module); err == nil {
			link.Of = p.ID
		}
		now := t.th.stamp()
		t.th.bufferSpan(rec, trace.Span{
			ID: rootSpanID(rec), Kind: trace.Pull, Task: t.ID, Began: now, Ended: now, Other: link,
		})
	}
}

func (w *wire) traceLink(l *trace.Link) {
	w.text(&l.Module)
	integer(w, &l.Of)
	w.text(&l.Depot)
	integer(w, &l.Partition)
	w.long(&l.Offset)
	integer(w, &l.Span)
}

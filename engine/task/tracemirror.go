package task

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// A trace can cross from module A to module B in two ways: A appends to a depot of B, or B mirrors a depot of A.
//
// The trace context travels inside existing fields (Append.By and a record's Millis), so that the wire format stays
// compatible. This is safe because earlier releases use those fields only for display and for measuring delays.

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

// linkSeparator separates Append.By from an optional JSON trace link. The two share one string on the wire.
const linkSeparator = "\x00"

func (w *wire) appender(by *string, link **trace.Link) {
	text := *by
	if !w.reads && *link != nil && (*link).Module != "" {
		b, err := json.Marshal(*link)
		w.fail(err)
		text += linkSeparator + string(b)
	}
	if w.text(&text); !w.reads {
		return
	}
	*by = text
	name, linkJSON, ok := strings.Cut(text, linkSeparator)
	if !ok {
		return
	}
	var l trace.Link
	if json.Unmarshal([]byte(linkJSON), &l) == nil && l.Module != "" {
		*by, *link = name, &l
	}
}

// followed encodes or decodes a page of depot records. The wire format has no field for f.Traced, so each traced record
// is marked by a negative timestamp (^Millis).
func (w *wire) followed(f *Followed) {
	w.long(&f.Next)
	records := f.Records
	if !w.reads && len(f.Traced) > 0 {
		records = slices.Clone(records)
		for i := range records {
			if slices.Contains(f.Traced, records[i].Offset) {
				records[i].Millis = ^records[i].Millis
			}
		}
	}
	if w.records(&records); !w.reads {
		return
	}
	f.Records, f.Traced = records, nil
	for i := range records {
		if r := &records[i]; r.Millis < 0 {
			r.Millis = ^r.Millis
			f.Traced = append(f.Traced, r.Offset)
		}
	}
}

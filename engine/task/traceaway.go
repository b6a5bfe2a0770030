package task

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// A trace goes on in another module where an event appends a record there, and where that module follows the depot of a
// traced record. What says so travels inside of fields that earlier releases only show to people, or measure delays by.

// unknown is the offset of a record that was sent to another module.
const unknown = -1

// leaves notes that the event appends a record to a depot of another module, and returns what the record brings there.
func (e *traced) leaves(th *Thread, at, why string, to *Mirror, partition int) *trace.Link {
	th.left++
	s := trace.Span{
		ID: max(1, topology.Mix(topology.Mix(e.ID)+th.start+th.left)), Parent: e.ID, Kind: trace.Hop,
		Task: e.Task, To: e.Task, At: at, Why: why, Other: &trace.Link{
			Module: to.Module, Record: trace.Record{Depot: to.Object, Partition: partition, Offset: unknown},
		},
	}
	e.caused = append(e.caused, s)
	p := th.env.Program
	return &trace.Link{Module: p.Name, Of: p.ID, Record: e.of, Span: s.ID}
}

// tracedOf are the offsets of those records of a partition that leave a trace here.
func (t *Task) tracedOf(depot int, from, to int64) []int64 {
	if !t.tracing {
		return nil
	}
	of := t.recordAt(depot, t.ID, from)
	var out []int64
	for _, r := range t.th.env.Traces.Within(of.Depot, of.Partition, from, to) {
		out = append(out, r.Offset)
	}
	oneIn := t.options[depot].TraceOneIn
	for ; oneIn > 0 && of.Offset < to; of.Offset++ { // the ring may have forgotten some
		if of.Picked(oneIn) && !slices.Contains(out, of.Offset) {
			out = append(out, of.Offset)
		}
	}
	slices.Sort(out)
	return out
}

// traceFrom begins the traces of records that leave one in the module from which they come.
func (t *Task) traceFrom(depot, partition int, offsets []int64) {
	env := t.th.env
	for _, offset := range offsets {
		of := t.recordAt(depot, partition, offset)
		if env.Traces.Has(of) { // another topology has got it already
			continue
		}
		env.Traces.Open(of)
		t.tracing = true
		from := env.Program.Depots[depot].Mirror
		theirs := trace.Record{Depot: from.Object, Partition: partition, Offset: offset}
		link := &trace.Link{Module: from.Module, Record: theirs, Span: theAppend(theirs)}
		if p, _, err := env.peer(from.Module); err == nil {
			link.Of = p.ID
		}
		now := t.th.stamp()
		t.th.trace(of, trace.Span{
			ID: theAppend(of), Kind: trace.Pull, Task: t.ID, Began: now, Ended: now, Other: link,
		})
	}
}

// linkSign begins in what travels of Append.By the event of another module that appends.
const linkSign = "\x00"

func (w *wire) appender(by *string, after **trace.Link) {
	text := *by
	if !w.reads && *after != nil && (*after).Module != "" {
		b, err := json.Marshal(*after)
		w.fail(err)
		text += linkSign + string(b)
	}
	if w.text(&text); !w.reads {
		return
	}
	*by = text
	name, more, ok := strings.Cut(text, linkSign)
	if !ok {
		return
	}
	var l trace.Link
	if json.Unmarshal([]byte(more), &l) == nil && l.Module != "" {
		*by, *after = name, &l
	}
}

// followed has the traced records in the sign of their Millis.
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

package webui

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// relatedRecord is a link from one record's trace to the trace of another record. Module is "" if both records are in
// the same module. If the other trace was not found, Offset is negative and Link is empty.
type relatedRecord struct {
	Module string
	trace.Record
	Link string
}

// relatedFinder builds the links from one record's trace to the traces of related records. Those records may be in
// other modules.
type relatedFinder struct {
	a      *pageRequest
	c      *client.Opened
	module string
	// received caches the records that this module appended to other modules. It is keyed by the receiving module's
	// name, then by span ID.
	received map[string]map[uint64]trace.Record
}

// fetchTraces fetches traces from another module's workers. It returns nil on error, so that the page can still be
// shown.
func (o *relatedFinder) fetchTraces(module string, rec trace.Record) []trace.Trace {
	reports, err := status.Within(o.a.ctx, func() ([]telemetry.Traced, error) {
		return o.c.Traces(o.a.ctx, module, rec)
	})
	if err != nil {
		return nil
	}
	return telemetry.Latest(reports)
}

// forSpan returns the record that s refers to, such as a record appended during the span. The result has no Link if the
// record's offset cannot be found.
func (o *relatedFinder) forSpan(s trace.Span) *relatedRecord {
	module, to := s.Other.Module, relatedRecord{s.Other.Module, s.Other.Record, ""}
	switch {
	case module == "":
		module = o.module
	case to.Offset < 0:
		if o.received[module] == nil {
			if o.received == nil {
				o.received = map[string]map[uint64]trace.Record{}
			}
			o.received[module] = o.arrivals(module)
		}
		var known bool
		if to.Record, known = o.received[module][s.ID]; !known {
			to.Record = s.Other.Record
			return &to
		}
	}
	to.Link = traceLink(module, to.Record)
	return &to
}

func (o *relatedFinder) arrivals(module string) map[uint64]trace.Record {
	bySpan := map[uint64]trace.Record{}
	for _, t := range o.fetchTraces(module, trace.Record{}) {
		for _, s := range t.Spans {
			if s.Kind == trace.Append && s.Other != nil && s.Other.Module == o.module {
				bySpan[s.Other.Span] = t.Record
			}
		}
	}
	return bySpan
}

// mirrorLinks returns links to rec's traces in the modules that mirror rec's depot.
func (o *relatedFinder) mirrorLinks(rec trace.Record) []relatedRecord {
	var out []relatedRecord
	for _, name := range slices.Sorted(maps.Keys(o.a.snapshot.State.Modules)) {
		in := o.a.snapshot.State.Modules[name].Now()
		if in == nil || !slices.Contains(in.Needs, o.module) {
			continue
		}
		p, err := status.Within(o.a.ctx, func() (*task.Program, error) { return o.c.Program(name) })
		if err != nil {
			continue // skip the module; its own page reports the error
		}
		for _, d := range p.Depots {
			if d.Mirror == nil || *d.Mirror != (task.Mirror{Module: o.module, Object: rec.Depot}) {
				continue
			}
			mirrored := trace.Record{Depot: d.Name, Partition: rec.Partition, Offset: rec.Offset}
			traces := o.fetchTraces(name, mirrored)
			if slices.ContainsFunc(traces, func(t trace.Trace) bool { return len(t.Spans) > 0 }) {
				out = append(out, relatedRecord{name, mirrored, traceLink(name, mirrored)})
			}
		}
	}
	return out
}

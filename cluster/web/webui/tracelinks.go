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
	// received caches the records that have arrived in other modules. The outer key is the module's name. The inner key
	// is the ID of the trace span that sent the record.
	received map[string]map[uint64]trace.Record
}

// ask fetches traces from another module's workers. It returns nil on error, so that the page can still be shown.
func (o *relatedFinder) ask(module string, of trace.Record) []trace.Trace {
	told, err := status.Within(o.a.ctx, func() ([]telemetry.Traced, error) { return o.c.Traces(o.a.ctx, module, of) })
	if err != nil {
		return nil
	}
	return telemetry.Latest(told)
}

// forSpan returns the related record that a span refers to.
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
	came := map[uint64]trace.Record{}
	for _, t := range o.ask(module, trace.Record{}) {
		for _, s := range t.Spans {
			if s.Kind == trace.Append && s.Other != nil && s.Other.Module == o.module {
				came[s.Other.Span] = t.Record
			}
		}
	}
	return came
}

// follow returns links to a record's traces in other modules. It searches the modules that mirror the record's depot.
func (o *relatedFinder) follow(of trace.Record) []relatedRecord {
	var out []relatedRecord
	for _, name := range slices.Sorted(maps.Keys(o.a.seen.State.Modules)) {
		in := o.a.seen.State.Modules[name].Now()
		if in == nil || !slices.Contains(in.Needs, o.module) {
			continue
		}
		p, err := status.Within(o.a.ctx, func() (*task.Program, error) { return o.c.Program(name) })
		if err != nil {
			continue // skip the module; its own page reports the error
		}
		for _, d := range p.Depots {
			if d.Mirror == nil || *d.Mirror != (task.Mirror{Module: o.module, Object: of.Depot}) {
				continue
			}
			there := trace.Record{Depot: d.Name, Partition: of.Partition, Offset: of.Offset}
			if slices.ContainsFunc(o.ask(name, there), func(t trace.Trace) bool { return len(t.Spans) > 0 }) {
				out = append(out, relatedRecord{name, there, traceLink(name, there)})
			}
		}
	}
	return out
}

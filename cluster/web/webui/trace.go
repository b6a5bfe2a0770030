package webui

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// traceOption is the depot option that enables tracing.
const traceOption = "depot.trace.one.in"

type tracesBody struct {
	// Way is the trace of the requested record. It is nil on the page that lists all traces.
	Way *traceView
	// Depots lists the depots that can be traced. Option is the name of the depot option that enables tracing.
	Depots []string
	Option string
	Latest []tracedRow
	Silent []int // workers that have not answered
}

// tracedRow is a row in the list of traced records.
type tracedRow struct {
	trace.Record
	Link, Key, Took string
	At              time.Time
	GoesOn          bool
	Failed          string
}

// tracesPage returns the title and body of a module's traces page. If the URL names a record, the page shows that
// record's trace. Otherwise it lists the latest traces.
func (a *pageRequest) tracesPage() (string, any, error) {
	c, p, err := a.program()
	if err != nil {
		return "", nil, err
	}
	rec, hasRecord := a.parseRecord()
	reports, err := status.Within(a.ctx, func() ([]telemetry.Traced, error) { return c.Traces(a.ctx, p.Name, rec) })
	if err != nil {
		return "", nil, err
	}
	b := tracesBody{Option: traceOption}
	for _, w := range reports {
		if w.Traces == nil {
			b.Silent = append(b.Silent, w.Worker)
		}
	}
	if hasRecord {
		b.Way = a.traceViewOf(c, p.Name, rec, reports, len(b.Silent) == 0)
		return fmt.Sprintf("%s %d/%d", rec.Depot, rec.Partition, rec.Offset), b, nil
	}
	for _, d := range p.Depots {
		if d.Every == 0 {
			b.Depots = append(b.Depots, d.Name)
		}
	}
	latest := telemetry.Latest(reports)
	for _, t := range latest[:min(maxRows, len(latest))] {
		b.Latest = append(b.Latest, rowOf(p.Name, t))
	}
	return "Traces of " + p.Name, b, nil
}

// parseRecord parses the depot, partition and offset of a record from the URL. ok is false if the URL names no depot.
func (a *pageRequest) parseRecord() (rec trace.Record, ok bool) {
	if rec.Depot = a.r.FormValue("depot"); rec.Depot == "" {
		return rec, false
	}
	rec.Partition, _ = strconv.Atoi(a.r.FormValue("partition")) // an invalid number is treated as 0
	rec.Offset, _ = strconv.ParseInt(a.r.FormValue("offset"), 10, 64)
	return rec, true
}

func traceLink(module string, rec trace.Record) string {
	q := url.Values{"depot": {rec.Depot}, "partition": {fmt.Sprint(rec.Partition)}, "offset": {fmt.Sprint(rec.Offset)}}
	return moduleLink(module) + "/traces?" + q.Encode()
}

func rowOf(module string, t trace.Trace) tracedRow {
	began, ended, running := t.Took()
	r := tracedRow{
		Record: t.Record, Link: traceLink(module, t.Record), Took: formatNanos(ended - began),
		At: time.Unix(0, began), GoesOn: running, Failed: t.Failed(),
	}
	for _, s := range t.Spans {
		if s.Kind == trace.Append {
			r.Key = s.Key
		}
	}
	return r
}

// traceView is the template data for one record's trace: a summary, a table and a chart.
type traceView struct {
	trace.Record
	Says   string
	Failed string
	Steps  []traceStep
	More   int
	Lanes  []lane
	// Follow holds links to this record's traces in the modules that mirror its depot.
	Follow []relatedRecord
	picture
}

// traceStep is a row in the table of a trace's steps.
type traceStep struct {
	After, Took, Stored string
	Lane                lane
	What                string
	// Other is a link to another record's trace. It is nil unless this step refers to another record.
	Other *relatedRecord
	Bad   string
}

// lane is a row of the chart: a task, with its worker and node.
type lane struct {
	Task, Worker int
	Node         string
}

// traceViewOf builds the template data for a record's trace. allResponded is true if every worker responded.
func (a *pageRequest) traceViewOf(
	c *client.Opened, module string, rec trace.Record, reports []telemetry.Traced, allResponded bool,
) *traceView {
	joined := telemetry.WayOf(reports)
	w := &traceView{Record: rec, More: joined.More}
	if len(joined.Steps) == 0 {
		return w
	}
	all, led, stored := trace.Trace{Record: rec}, map[uint64]bool{}, map[uint64]trace.Span{}
	for _, s := range joined.Steps {
		all.Spans = append(all.Spans, s.Span)
		led[s.Parent] = true
		if s.Kind == trace.Store {
			stored[s.Parent] = s.Span
		}
	}
	began, ended, running := all.Took()
	w.Failed = all.Failed()
	nodes := a.workerNodes(module)
	lost, related := map[uint64]bool{}, relatedFinder{a: a, c: c, module: module}
	w.Follow = related.mirrorLinks(rec)
	for _, s := range joined.Steps {
		l := lane{Task: s.Task, Worker: s.Worker}
		if s.Worker < len(nodes) {
			l.Node = nodes[s.Worker]
		}
		if !slices.Contains(w.Lanes, l) {
			w.Lanes = append(w.Lanes, l)
		}
		if s.Kind == trace.Store {
			continue
		}
		row := traceStep{After: formatNanos(s.Began - began), Lane: l, What: describeSpan(s.Span), Bad: s.Failed}
		if s.Ended > s.Began && s.Kind != trace.Hop {
			row.Took = formatNanos(s.Ended - s.Began)
		}
		if d, ok := stored[s.ID]; ok {
			row.Stored = formatNanos(d.Ended - d.Began)
		}
		if s.Other != nil {
			row.Other = related.forSpan(s.Span)
		}
		if s.Kind == trace.Hop && s.Other == nil && !led[s.ID] && allResponded && w.More == 0 {
			lost[s.ID] = true
			if row.Bad = "this hop has not triggered an event"; running {
				row.Bad += " yet"
			}
		}
		w.Steps = append(w.Steps, row)
	}
	w.picture = drawTrace(joined.Steps, lost, func(s telemetry.Step) int {
		return slices.IndexFunc(w.Lanes, func(l lane) bool { return l.Task == s.Task && l.Worker == s.Worker })
	})
	w.Says = w.summary(formatNanos(ended-began), running)
	return w
}

func formatNanos(nanos int64) string { return formatSeconds(float64(nanos) / 1e9) }

// workerNodes returns the name of the node that runs each of a module's workers, indexed by worker number.
func (a *pageRequest) workerNodes(module string) []string {
	var out []string
	if i := a.snapshot.State.Modules[module].Now(); i != nil {
		for _, w := range i.Workers {
			out = append(out, w.Node)
		}
	}
	return out
}

// summary describes the trace's duration, and how many tasks, workers and nodes it involves.
func (w *traceView) summary(took string, running bool) string {
	workers, nodes := map[int]bool{}, map[string]bool{}
	for _, l := range w.Lanes {
		workers[l.Worker], nodes[l.Node] = true, true
	}
	s := fmt.Sprintf("%s on %s, %s and %s.", took, countNoun(int64(len(w.Lanes)), "task"),
		countNoun(int64(len(workers)), "worker"), countNoun(int64(len(nodes)), "node"))
	if running {
		return "Processing is in progress. So far it has taken " + s
	}
	return "Processing took " + s
}

func describeSpan(s trace.Span) string {
	switch {
	case s.Kind == trace.Append:
		text := "Record stored"
		if s.Key != "" {
			text += " with key " + s.Key
		}
		if s.Other != nil {
			text += ", appended while processing"
		}
		return text
	case s.Kind == trace.Pull:
		return "Record received from"
	case s.Kind == trace.Answer:
		return "Acknowledgment sent to the client"
	case s.Kind == trace.Attempt && s.Number > 0:
		return s.Topology + " retries the record"
	case s.Kind == trace.Attempt:
		return s.Topology + " starts processing the record"
	case s.Kind == trace.Event && s.Twice:
		return s.Topology + " reruns the event at " + s.At + " because the message was delivered twice"
	case s.Kind == trace.Event:
		return s.Topology + " runs an event at " + s.At
	case s.Other != nil:
		return s.Why + " appends to"
	case s.To == s.Task:
		return s.Why + " at " + s.At + " stays on this task"
	}
	return fmt.Sprintf("%s at %s hops to task %d", s.Why, s.At, s.To)
}

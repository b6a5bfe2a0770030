package task

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

// This file implements tracing. It runs only for a sample of the records, whose events carry a flag in their Root. Each
// thread buffers its spans during a turn, and then adds them to Env.Traces.

// traced holds a tracing span and its child spans until the turn ends.
type traced struct {
	of trace.Record
	trace.Span
	children []trace.Span
	// writesBefore is the topology's write count when the event started. If the count has grown when the event ends,
	// the event wrote to a PState.
	writesBefore int64
	// p is the topology that ran the event.
	p *topologyBase
}

// stamp returns the wall-clock time for spans, in nanoseconds since 1970.
func (th *Thread) stamp() int64 {
	if th.env.Stamp != nil {
		return th.env.Stamp()
	}
	return th.day() * nanosPerMilli
}

// bufferSpan saves s, a span of rec's trace. The span is published when the thread finishes its current round of
// messages.
func (th *Thread) bufferSpan(rec trace.Record, s trace.Span) *traced {
	e := &traced{of: rec, Span: s}
	th.traced = append(th.traced, e)
	return e
}

// traceStored ends and publishes the trace spans that the thread has buffered. It is called after each commit. If the
// commit failed, err is the cause, and the spans are marked as failed.
func (th *Thread) traceStored(err error) {
	if len(th.traced) == 0 {
		return
	}
	now := th.stamp()
	for _, e := range th.traced {
		if err != nil && e.Failed == "" {
			e.Failed, e.children = "commit failed: "+err.Error(), nil
		}
		switch e.Kind {
		case trace.Answer:
			e.Began, e.Ended = now, now
		case trace.Append, trace.Hop:
			e.Ended = max(e.Began, now)
		}
		for i := range e.children {
			e.children[i].Began, e.children[i].Ended = e.Ended, max(e.Ended, now)
		}
		th.env.Traces.Add(e.of, e.Span, e.children...)
	}
	clear(th.traced)
	th.traced = th.traced[:0]
}

// traceAny recomputes t.tracing, which is true if tracing is enabled for any depot.
func (t *Task) traceAny() {
	t.tracing = false
	for _, o := range t.options {
		t.tracing = t.tracing || o.TraceOneIn > 0
	}
}

func (t *Task) recordAt(depot, partition int, offset int64) trace.Record {
	return trace.Record{Depot: t.th.env.Program.Depots[depot].Name, Partition: partition, Offset: offset}
}

// rootSpanID returns the ID of the root span of a record's trace.
func rootSpanID(rec trace.Record) uint64 { return rec.Of(0) }

// maxTracedKey is the length, in bytes, to which a key is truncated in a trace.
const maxTracedKey = 100

// traceAppend starts the trace of an appended record, if the record is sampled.
func (t *Task) traceAppend(m *Append, w *waiting) {
	rec := t.recordAt(m.Depot, t.ID, w.offset)
	if w.traced = m.after != nil || rec.Picked(t.options[m.Depot].TraceOneIn); !w.traced {
		return
	}
	s := trace.Span{ID: rootSpanID(rec), Kind: trace.Append, Task: t.ID, Began: t.th.stamp(), Other: m.after}
	if m.Key != nil {
		budget := maxTracedKey
		s.Key = strings.ToValidUTF8(value.String(value.Beginning(m.Key, &budget)), "\uFFFD")
	}
	t.th.env.Traces.Open(rec)
	t.th.bufferSpan(rec, s)
	// The trace may have started in another module. Continue it even if tracing is turned off in this one.
	t.tracing = true
	if m.after != nil && m.after.Module == "" {
		t.th.bufferSpan(m.after.Record, trace.Span{
			ID: trace.HopTo(s.ID), Parent: m.after.Span, Kind: trace.Hop, Task: t.ID, To: t.ID, Why: m.By, Began: s.Began,
			Other: &trace.Link{Record: rec, Span: s.ID},
		})
	}
	if m.Level == AppendAck && m.Reply != nil {
		t.traceAnswer(w, nil)
	}
}

// traceAnswer records the response to an append.
func (t *Task) traceAnswer(w *waiting, err error) {
	rec := t.recordAt(w.depot, t.ID, w.offset)
	s := trace.Span{ID: rec.Of(1), Parent: rootSpanID(rec), Kind: trace.Answer, Task: t.ID}
	if err != nil {
		s.Failed = redact.String(err.Error())
	}
	t.th.bufferSpan(rec, s)
}

// leavesTrace reports whether processing the record at the given offset should be traced. w is the append request that
// is waiting for the record, or nil.
func (s *stream) leavesTrace(src *source, offset int64, w *waiting) bool {
	if w != nil && w.traced {
		return true
	}
	// A source with neither a local nor a mirrored depot partition is a tick source. Ticks are never traced.
	if src.depot == nil && src.away == nil {
		return false
	}
	rec := s.t.recordAt(src.Depot, s.partition(src), offset)
	return rec.Picked(s.t.options[src.Depot].TraceOneIn) || w == nil && s.t.th.env.Traces.Has(rec)
}

// recordOf returns the depot record that root refers to. The record may be stored on another task.
func (s *stream) recordOf(root Root) trace.Record {
	n, sources := root.Key.Source, s.prog.Sources
	if n >= 0 && n < len(sources) {
		return s.t.recordAt(sources[n].Depot, root.Task, root.Key.Offset)
	}
	// Find the mirror partition that n stands for. When a task reads several partitions of a mirror, each extra
	// partition gets a source number after those of the declared sources.
	n -= len(sources)
	tasks := s.t.th.env.Program.Tasks
	for _, src := range sources {
		extra := max(0, len(s.t.th.env.Offsets[src.Depot])-1-root.Task) / tasks
		if n >= 0 && n < extra {
			return s.t.recordAt(src.Depot, root.Task+(n+1)*tasks, root.Key.Offset)
		}
		n -= extra
	}
	return trace.Record{Partition: root.Task, Offset: root.Key.Offset}
}

// attemptSpan returns the span for one attempt to process a traced record. The span has no end time yet.
func attemptSpan(rec trace.Record, root Root, topo string, number int, began int64) trace.Span {
	id := rec.Of(topology.Mix(root.Start) ^ uint64(root.Topology)<<32 ^ uint64(root.Key.Attempt))
	return trace.Span{
		ID: id, Parent: rootSpanID(rec), Kind: trace.Attempt, Task: root.Task,
		Topology: topo, Number: number, Began: began,
	}
}

// traceAttempt records the start or the end of one attempt to process a traced record.
func (s *stream) traceAttempt(tree *topology.Tree, ended bool, err error) {
	root := Root{Task: s.t.ID, Topology: s.index, Key: tree.Key, Start: s.t.th.start}
	rec := s.recordOf(root)
	span := attemptSpan(rec, root, s.Name, tree.Key.Attempt, tree.Traced)
	if ended {
		span.Ended = max(span.Began, s.t.th.stamp())
	}
	if err != nil {
		span.Failed = redact.String(err.Error())
	}
	s.t.th.bufferSpan(rec, span)
}

// traceEvent starts the trace span of an event. For a record's first event, the parent span is the attempt to process
// the record. For a later event, it is the hop that led to the event.
func (s *stream) traceEvent(root Root, id uint64, first bool, at dataflow.Pos) *traced {
	rec, th := s.recordOf(root), s.t.th
	parent := trace.HopTo(id)
	if first {
		parent = attemptSpan(rec, root, "", 0, 0).ID
	}
	e := th.bufferSpan(rec, trace.Span{
		ID: id, Parent: parent, Kind: trace.Event, Task: s.t.ID, Topology: s.Name, At: string(at), Began: th.stamp(),
	})
	e.p, e.writesBefore = &s.topologyBase, s.did.Writes
	return e
}

// ends finishes the tracing span of an event.
func (e *traced) ends(th *Thread) {
	e.Ended = max(e.Began, th.stamp())
	if e.p.did.Writes > e.writesBefore {
		e.children = append(e.children, trace.Span{
			ID: trace.StoreOf(e.ID), Parent: e.ID, Kind: trace.Store, Task: e.Task,
		})
	}
}

// hop records a hop from this event to the event with the given ID.
func (e *traced) hop(at dataflow.Pos, why string, to int, id uint64) {
	e.children = append(e.children, trace.Span{
		ID: trace.HopTo(id), Parent: e.ID, Kind: trace.Hop, Task: e.Task, To: to, At: string(at), Why: why,
	})
}

// traceDropped updates the traces after a failure has discarded the topology's current batch of events. It marks every
// event of that batch as failed.
func (s *stream) traceDropped(failure *Failure) {
	for _, e := range s.t.th.traced {
		if e.p != &s.topologyBase {
			continue
		}
		if e.children = nil; e.Failed == "" {
			e.Failed = s.besides(failure).Text
		}
	}
}

// tracedBatch lists a task's traced records in one microbatch attempt.
type tracedBatch struct {
	records []trace.Record
	number  int
	began   int64
}

// startSpans is called when a microbatch attempt begins. It starts a span for each traced record in the microbatch.
func (m *microbatch) startSpans(p *Phase) {
	b := &tracedBatch{number: p.Tries, began: m.t.th.stamp()}
	for i := range m.shares {
		s := &m.shares[i]
		if s.depot == nil {
			continue
		}
		from, to := s.offsetRange(p.Root.Key.Offset)
		if s.bisecting {
			from, to = max(from, s.first), min(to, s.end)
		}
		rec := m.t.recordAt(s.Depot, s.partition(m.t), from)
		b.records = append(b.records, m.t.th.env.Traces.Within(rec.Depot, rec.Partition, from, to)...)
		// Sample a mirror's records for tracing now. Local records are sampled when they are appended, but a mirror's
		// records are appended in another module.
		for ; s.mirror != nil && rec.Offset < to; rec.Offset++ {
			if rec.Picked(m.t.options[s.Depot].TraceOneIn) && !m.t.th.env.Traces.Has(rec) {
				b.records = append(b.records, rec)
			}
		}
	}
	if len(b.records) == 0 {
		return
	}
	m.traced = b
	for _, rec := range b.records {
		m.t.th.bufferSpan(rec, m.traceSpan(rec))
	}
}

func (m *microbatch) traceSpan(rec trace.Record) trace.Span {
	s := attemptSpan(rec, m.root, m.Name, m.traced.number, m.traced.began)
	s.Task = m.t.ID
	return s
}

// endSpans ends the span of each traced record when a microbatch attempt ends. errText is "" if the attempt succeeded.
func (m *microbatch) endSpans(errText string) {
	now := m.t.th.stamp()
	for _, rec := range m.traced.records {
		s := m.traceSpan(rec)
		s.Ended, s.Failed = max(s.Began, now), errText
		m.t.th.bufferSpan(rec, s)
	}
	m.traced = nil
}

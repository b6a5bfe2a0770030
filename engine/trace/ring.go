package trace

import (
	"slices"
	"sync"
)

// These constants limit how many traces and spans a Ring keeps.
const (
	maxTraces        = 200
	maxSpans         = 10_000 // the total across all traces
	maxSpansPerTrace = 300
)

// Ring holds a module's most recent traces in this process. The zero value is ready to use, and it
// is safe for concurrent use.
type Ring struct {
	mu     sync.Mutex
	traces map[Record]*Trace
	order  []Record // the keys of traces, oldest first
	spans  int
	onEnd  func(r Record, s Span)
}

// Tell registers f to be called for each span that ends. f must not block.
func (r *Ring) Tell(f func(r Record, s Span)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.onEnd = f
}

// Open starts a trace for a record, unless the record already has one.
func (r *Ring) Open(rec Record) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open(rec)
}

func (r *Ring) open(rec Record) *Trace {
	if t := r.traces[rec]; t != nil {
		return t
	}
	if r.traces == nil {
		r.traces = map[Record]*Trace{}
	}
	t := &Trace{Record: rec}
	r.traces[rec] = t
	r.order = append(r.order, rec)
	r.evict()
	return t
}

// evict evicts the oldest traces until the ring is within its limits. It always keeps the newest
// trace.
func (r *Ring) evict() {
	for len(r.order) > 1 && (len(r.order) > maxTraces || r.spans > maxSpans) {
		r.spans -= len(r.traces[r.order[0]].Spans)
		delete(r.traces, r.order[0])
		r.order = slices.Delete(r.order, 0, 1)
	}
}

// Has reports whether the ring holds a trace of the record.
func (r *Ring) Has(rec Record) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.traces[rec] != nil
}

// Within returns the traced records at offsets [from, to) of the given depot partition.
func (r *Ring) Within(depot string, partition int, from, to int64) []Record {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []Record
	for _, rec := range r.order {
		if rec.Depot == depot && rec.Partition == partition && from <= rec.Offset && rec.Offset < to {
			out = append(out, rec)
		}
	}
	return out
}

// Add adds the span s and its children to a record's trace. If the trace has an unfinished span with the same ID, s
// replaces it.
func (r *Ring) Add(rec Record, s Span, children ...Span) {
	r.mu.Lock()
	t := r.open(rec)
	oldLen := len(t.Spans)
	ended := t.add(s, children)
	r.spans += len(t.Spans) - oldLen
	r.evict()
	onEnd := r.onEnd
	r.mu.Unlock()
	for _, s := range ended {
		if onEnd != nil {
			onEnd(rec, s)
		}
	}
}

// unfinishedAttempt is the error message for an attempt that never ended because its thread crashed.
const unfinishedAttempt = "the attempt did not finish, and another attempt has started"

// add adds s and its children to the trace, and returns the spans that have just ended.
//
// If s starts a new attempt, the topology's previous attempt may still be open because of a crash. That attempt is
// ended as failed.
func (t *Trace) add(s Span, children []Span) (ended []Span) {
	if len(t.Spans) >= maxSpansPerTrace && s.Kind != Attempt {
		t.More += 1 + len(children)
		return nil
	}
	id := s.ID
	for i := range t.Spans {
		switch old := &t.Spans[i]; {
		case old.ID == s.ID && old.Ended == 0:
			*old = s
			t.Spans = append(t.Spans, children...)
			return append([]Span{s}, children...)
		case old.ID == s.ID:
			s.ID, s.Twice = duplicateID(s.ID), true
		case s.Kind == Attempt && s.Ended == 0 && old.Kind == Attempt && old.Ended == 0 && old.Topology == s.Topology:
			old.Ended, old.Failed = max(s.Began, old.Began), unfinishedAttempt
			ended = append(ended, *old)
		}
	}
	for n, s := range append([]Span{s}, children...) {
		if n > 0 && s.Parent == id {
			s.Parent = t.Spans[len(t.Spans)-n].ID
			if s.Kind == Store {
				s.ID = StoreOf(s.Parent)
			}
		}
		if len(t.Spans) >= maxSpansPerTrace {
			t.More += 1 + len(children) - n
			break
		}
		t.Spans = append(t.Spans, s)
		if s.Ended > 0 {
			ended = append(ended, s)
		}
	}
	return ended
}

// All returns summaries of the traces, newest first. A summary is a Trace with only its Append, Attempt and Answer
// spans.
func (r *Ring) All() []Trace {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := []Trace{}
	for _, rec := range slices.Backward(r.order) {
		t := *r.traces[rec]
		t.Spans = slices.DeleteFunc(slices.Clone(t.Spans), func(s Span) bool {
			return s.Kind != Append && s.Kind != Attempt && s.Kind != Answer
		})
		// Skip traces that started in another process. They have none of the three span kinds above.
		if len(t.Spans) > 0 {
			out = append(out, t)
		}
	}
	return out
}

// Of returns the trace of a record. If the record is unknown, the trace has no spans.
func (r *Ring) Of(rec Record) Trace {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.traces[rec]
	if t == nil {
		return Trace{Record: rec}
	}
	out := *t
	out.Spans = slices.Clone(t.Spans)
	return out
}

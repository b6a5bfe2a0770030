package trace

import (
	"slices"
	"sync"
)

// Limits on the contents of a Ring. A single trace reaches maxSpansPerTrace only if its record causes very many events.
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
	order  []Record // the oldest first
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
func (r *Ring) Open(of Record) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open(of)
}

func (r *Ring) open(of Record) *Trace {
	if t := r.traces[of]; t != nil {
		return t
	}
	if r.traces == nil {
		r.traces = map[Record]*Trace{}
	}
	t := &Trace{Record: of}
	r.traces[of] = t
	r.order = append(r.order, of)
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
func (r *Ring) Has(of Record) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.traces[of] != nil
}

// Within returns the traced records of a partition whose offsets are in [from, to).
func (r *Ring) Within(depot string, partition int, from, to int64) []Record {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []Record
	for _, of := range r.order {
		if of.Depot == depot && of.Partition == partition && from <= of.Offset && of.Offset < to {
			out = append(out, of)
		}
	}
	return out
}

// Add adds the span s and its children (caused) to a record's trace. If the trace has an unfinished span with the same
// ID, s replaces it.
func (r *Ring) Add(of Record, s Span, caused ...Span) {
	r.mu.Lock()
	t := r.open(of)
	was := len(t.Spans)
	ended := t.add(s, caused)
	r.spans += len(t.Spans) - was
	r.evict()
	tell := r.onEnd
	r.mu.Unlock()
	for _, s := range ended {
		if tell != nil {
			tell(of, s)
		}
	}
}

// unfinishedAttempt is the error message for an attempt that never ended because its thread crashed.
const unfinishedAttempt = "the attempt did not finish, and another attempt has started"

// add adds s and its child spans to the trace. It returns the spans that this call has completed.
func (t *Trace) add(s Span, caused []Span) (ended []Span) {
	if len(t.Spans) >= maxSpansPerTrace && s.Kind != Attempt {
		t.More += 1 + len(caused)
		return nil
	}
	id := s.ID
	for i := range t.Spans {
		switch old := &t.Spans[i]; {
		case old.ID == s.ID && old.Ended == 0:
			*old = s
			t.Spans = append(t.Spans, caused...)
			return append([]Span{s}, caused...)
		case old.ID == s.ID:
			s.ID, s.Twice = duplicateID(s.ID), true
		case s.Kind == Attempt && s.Ended == 0 && old.Kind == Attempt && old.Ended == 0 && old.Topology == s.Topology:
			old.Ended, old.Failed = max(s.Began, old.Began), unfinishedAttempt
			ended = append(ended, *old)
		}
	}
	for n, s := range append([]Span{s}, caused...) {
		if n > 0 && s.Parent == id {
			s.Parent = t.Spans[len(t.Spans)-n].ID
			if s.Kind == Store {
				s.ID = StoreOf(s.Parent)
			}
		}
		if len(t.Spans) >= maxSpansPerTrace {
			t.More += 1 + len(caused) - n
			break
		}
		t.Spans = append(t.Spans, s)
		if s.Ended > 0 {
			ended = append(ended, s)
		}
	}
	return ended
}

// All returns summaries of the traces, newest first. They include only Append, Attempt and Answer
// spans.
func (r *Ring) All() []Trace {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := []Trace{}
	for _, of := range slices.Backward(r.order) {
		t := *r.traces[of]
		t.Spans = slices.DeleteFunc(slices.Clone(t.Spans), func(s Span) bool {
			return s.Kind != Append && s.Kind != Attempt && s.Kind != Answer
		})
		// Keep the trace only if spans remain. A trace without Append, Attempt or Answer spans started in another
		// process.
		if len(t.Spans) > 0 {
			out = append(out, t)
		}
	}
	return out
}

// Of returns the trace of a record. If the record is unknown, the trace has no spans.
func (r *Ring) Of(of Record) Trace {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.traces[of]
	if t == nil {
		return Trace{Record: of}
	}
	out := *t
	out.Spans = slices.Clone(t.Spans)
	return out
}

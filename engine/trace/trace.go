// Package trace stores traces of sampled depot records. A trace shows the work that a module did for one record, with
// the task and time of each step.
//
// The package is deterministic: callers supply all timestamps, and sampling depends only on a record's position.
package trace

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// Record identifies a depot record of a module. Every span belongs to one record.
type Record struct {
	Depot     string `json:"depot"`
	Partition int    `json:"partition"`
	Offset    int64  `json:"offset"`
}

// Of returns a nonzero hash of r, seeded with n. Every process computes the same hash.
func (r Record) Of(n uint64) uint64 {
	h := topology.Mix(uint64(r.Partition)<<32 ^ n)
	for _, b := range []byte(r.Depot) {
		h = (h ^ uint64(b)) * 0x100000001b3
	}
	return max(1, topology.Mix(h^uint64(r.Offset)))
}

// Picked reports whether the record is sampled for tracing. One record is picked from each block of oneIn offsets, or
// none if oneIn is 0. The position in the block is pseudorandom, so that periodic workloads do not bias the sample.
func (r Record) Picked(oneIn int64) bool {
	if oneIn <= 1 {
		return oneIn == 1
	}
	block := Record{r.Depot, r.Partition, r.Offset / oneIn}
	return r.Offset%oneIn == int64(block.Of(0)%uint64(oneIn))
}

// Kind is the type of work that a Span represents.
type Kind string

// The kinds of spans. Spans form a tree. From parent to child, a typical path through it is:
//
//	Append → Attempt → Event → Hop → Event → Hop → ...
const (
	Append  Kind = "append"  // the record was appended to the depot
	Pull    Kind = "pull"    // the record was fetched from a mirror
	Store   Kind = "store"   // writes became durable
	Attempt Kind = "attempt" // a topology processed the record or its microbatch
	Event   Kind = "event"   // dataflow ran on a task
	Hop     Kind = "hop"     // the computation moved to another task, after its writes became durable
	Answer  Kind = "answer"  // the append was answered
)

// Span is a unit of work for a record. Times are in nanoseconds since 1970, on the task's clock.
type Span struct {
	ID     uint64 `json:"id"`
	Parent uint64 `json:"parent,omitempty"`
	Kind   Kind   `json:"kind"`
	Task   int    `json:"task"`
	Began  int64  `json:"began"`
	Ended  int64  `json:"ended,omitempty"` // 0 while in progress
	// Topology names the topology of an Attempt or Event span. At is the source position at which an Event or Hop
	// starts.
	Topology string `json:"topology,omitempty"`
	At       string `json:"at,omitempty"`
	// To is a Hop's destination task, and Why names the cause of the Hop.
	To  int    `json:"to,omitempty"`
	Why string `json:"why,omitempty"`
	// Key is the record's partitioning key, as text. It is set for Append spans.
	Key string `json:"key,omitempty"`
	// Number is the attempt number, starting from 0.
	Number int    `json:"number,omitempty"`
	Failed string `json:"failed,omitempty"`
	// Twice is true if the event is running again because its message was duplicated.
	Twice bool `json:"twice,omitempty"`
	// Other links this span to another depot record:
	//  - for a Hop span, the record that the hop appends;
	//  - for an Append span, the record that was being processed when the append was made;
	//  - for a Pull span, the original record in the mirrored module.
	Other *Link `json:"other,omitempty"`
}

// HopTo derives the span ID of a hop from the span ID of the event at its destination. Messages therefore need not
// carry the hop's ID.
func HopTo(event uint64) uint64 { return topology.Mix(event) }

// StoreOf derives the ID of a Store span from the ID of the Event span that made the writes.
func StoreOf(event uint64) uint64 { return topology.Mix(event + 1) }

// duplicateID returns a second span ID for an Event that ran twice, so that the two runs can be told apart.
func duplicateID(event uint64) uint64 { return topology.Mix(event + 2) }

// Link refers to a Span of another record.
type Link struct {
	// The Module field is the name of the linked record's module, or "" for the current module. The Of field is that
	// module's storage ID.
	//
	// When module A appends a record to module B, the link in A's trace is incomplete: Offset is negative and Span is
	// unset. Only the reverse link, in B's trace, is complete.
	Module string `json:"module,omitempty"`
	Of     uint32 `json:"of,omitempty"`
	Record
	Span uint64 `json:"span"`
}

// Trace holds the spans that this process has for a record.
type Trace struct {
	Record
	Spans []Span `json:"spans"`
	// More is the number of spans that were dropped because the trace had reached maxSpansPerTrace.
	More int `json:"more,omitempty"`
}

// Took returns the earliest start and the latest end of the spans, and whether any span is still in
// progress.
func (t *Trace) Took() (began, ended int64, inProgress bool) {
	for i, s := range t.Spans {
		if i == 0 || s.Began < began {
			began = s.Began
		}
		ended = max(ended, s.Began, s.Ended)
		inProgress = inProgress || s.Ended == 0
	}
	return began, ended, inProgress
}

// Failed returns an error message if any topology's latest attempt to process the record failed. Otherwise it returns
// "".
func (t *Trace) Failed() string {
	last := map[string]Span{}
	for _, s := range t.Spans {
		if prev, ok := last[s.Topology]; s.Kind == Attempt && (!ok || s.Began >= prev.Began) {
			last[s.Topology] = s
		}
	}
	var out []Span
	for _, s := range last {
		if s.Failed != "" {
			out = append(out, s)
		}
	}
	if len(out) == 0 {
		return ""
	}
	return slices.MinFunc(out, func(a, b Span) int { return cmp.Compare(a.Topology, b.Topology) }).Failed
}

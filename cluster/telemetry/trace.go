package telemetry

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// Traced holds the traces reported by one worker. Traces is nil if the worker did not respond.
type Traced struct {
	Worker int           `json:"worker"`
	Traces []trace.Trace `json:"traces"`
}

// Latest returns the traces of all workers, newest first.
func Latest(reports []Traced) []trace.Trace {
	var out []trace.Trace
	for _, w := range reports {
		out = append(out, w.Traces...)
	}
	slices.SortStableFunc(out, func(a, b trace.Trace) int {
		began, _, _ := a.Took()
		other, _, _ := b.Took()
		return cmp.Compare(other, began)
	})
	return out
}

// A Way is the path that one record took through a module: the record's traces from all workers, merged into one.
type Way struct {
	trace.Record
	// Steps are in chronological order, by the clock of the worker where the record was appended.
	Steps []Step
	// More is the number of omitted steps.
	More int
}

// Step is a span and the worker that recorded it.
type Step struct {
	trace.Span
	Worker int
}

// WayOf merges the workers' traces of one record.
func WayOf(reports []Traced) Way {
	var w Way
	workers := 0
	for _, t := range reports {
		workers = max(workers, t.Worker+1)
		for _, part := range t.Traces {
			w.Record = part.Record
			w.More += part.More
			for _, s := range part.Spans {
				w.Steps = append(w.Steps, Step{s, t.Worker})
			}
		}
	}
	w.correctSkew(workers)
	slices.SortStableFunc(w.Steps, func(a, b Step) int { return cmp.Compare(a.Began, b.Began) })
	return w
}

// correctSkew adjusts the steps' times for clock skew between workers. It cannot detect skew that is smaller than the
// network latency.
func (w *Way) correctSkew(workers int) {
	byID := map[uint64]Step{}
	for _, s := range w.Steps {
		byID[s.ID] = s
	}
	skew := make([]int64, workers) // how far each worker's clock is behind
	// Raise the skews until no hop arrives before it was sent. One correction can require another, so this takes
	// several passes. The passes are limited because a clock jump could keep them from converging.
	for range workers {
		for _, s := range w.Steps {
			if hop, ok := byID[s.Parent]; ok && hop.Kind == trace.Hop && hop.Worker != s.Worker {
				skew[s.Worker] = max(skew[s.Worker], hop.Ended+skew[hop.Worker]-s.Began)
			}
		}
	}
	// Use the clock of the worker that appended the record as the reference (skew 0).
	for _, s := range w.Steps {
		if s.Kind == trace.Append {
			first := skew[s.Worker]
			for i := range skew {
				skew[i] -= first
			}
			break
		}
	}
	for i := range w.Steps {
		s := &w.Steps[i]
		s.Began += skew[s.Worker]
		if s.Ended > 0 {
			s.Ended += skew[s.Worker]
		}
	}
}

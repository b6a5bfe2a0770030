package runenv

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

const (
	// HinderedWait is how long an exiting program waits for a task thread to report its failing
	// topologies.
	HinderedWait = time.Second
	// maxFailures limits the number of failing topologies that are reported, because a program can create any number of
	// clusters.
	maxFailures = 20
)

// Hindered collects the errors of topologies that are still failing when their cluster closes or the program exits. A
// program that only reads PStates would otherwise never see these errors.
type Hindered struct {
	mu    sync.Mutex
	made  int
	open  map[int]func(within time.Duration) []dataflow.Mistake
	found []dataflow.Mistake // the failures collected from closed clusters
}

// Opened implements Settings.Opened by registering a new cluster. The argument is a function that lists the cluster's
// failing topologies. Call the returned function when the cluster closes.
func (h *Hindered) Opened(fails func(within time.Duration) []dataflow.Mistake) (closes func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.open == nil {
		h.open = map[int]func(time.Duration) []dataflow.Mistake{}
	}
	h.made++
	n := h.made
	h.open[n] = fails
	return func() { h.onClose(n) }
}

// onClose collects the final failures of cluster n. It is idempotent.
func (h *Hindered) onClose(n int) {
	h.mu.Lock()
	fails, full := h.open[n], len(h.found) >= maxFailures
	delete(h.open, n)
	h.mu.Unlock()
	if fails == nil || full {
		return
	}
	found := fails(HinderedWait)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.found = appendNew(h.found, found)
}

// All returns the failing topologies of both closed and open clusters. It waits at most the given duration for the open
// clusters to respond.
func (h *Hindered) All(within time.Duration) []dataflow.Mistake {
	h.mu.Lock()
	out, open := slices.Clone(h.found), maps.Clone(h.open)
	h.mu.Unlock()
	end := time.Now().Add(within)
	for _, n := range slices.Sorted(maps.Keys(open)) {
		if left := time.Until(end); left > 0 && len(out) < maxFailures {
			out = appendNew(out, open[n](left))
		}
	}
	return out
}

// Forget discards all clusters and their failures, before a program is run again.
func (h *Hindered) Forget() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.open, h.found = nil, nil
}

// appendNew appends the elements of the second list to the first, skipping duplicates. The result has at most
// maxFailures elements.
func appendNew(to, more []dataflow.Mistake) []dataflow.Mistake {
	for _, m := range more {
		if len(to) < maxFailures && !slices.Contains(to, m) {
			to = append(to, m)
		}
	}
	return to
}

// LastWords holds the diagnostics to show when a program exits or times out. Its Hindered field lists the errors of
// topologies that are still failing.
type LastWords struct{ Warnings, Hindered []dataflow.Mistake }

// TellLast reports the program's warnings and failing topologies to the callback, shortly before the deadline of ctx.
// It does nothing if ctx has no deadline or is canceled first.
func (h *Hindered) TellLast(ctx context.Context, tell func(w LastWords)) {
	limit, ok := ctx.Deadline()
	if !ok {
		return
	}
	before := min(time.Until(limit)/5, HinderedWait/2)
	select {
	case <-ctx.Done():
	case <-time.After(time.Until(limit) - before):
		tell(LastWords{Warnings(), h.All(before / 2)})
	}
}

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
	// When a program exits, it asks the task threads which topologies are still failing. HinderedWait is how long it
	// waits for a thread to answer.
	HinderedWait = time.Second
	// maxFailures is the maximum number of failing topologies to report. It keeps the report short even if a program
	// creates many clusters.
	maxFailures = 20
)

// Hindered collects the errors of topologies that are still failing when their cluster closes or the program exits. A
// program that only reads PStates would otherwise never see these errors.
type Hindered struct {
	mu       sync.Mutex
	lastID   int
	open     map[int]func(within time.Duration) []dataflow.Mistake
	failures []dataflow.Mistake // the failures collected from closed clusters
}

// Opened implements Settings.Opened. It starts tracking a new cluster. Later, h calls listFailures to get the errors of
// the cluster's failing topologies. The caller must call onClose when the cluster closes.
func (h *Hindered) Opened(listFailures func(within time.Duration) []dataflow.Mistake) (onClose func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.open == nil {
		h.open = map[int]func(time.Duration) []dataflow.Mistake{}
	}
	h.lastID++
	n := h.lastID
	h.open[n] = listFailures
	return func() { h.onClose(n) }
}

// onClose is called when cluster n closes. It saves the errors of the topologies that are still failing in that
// cluster. Further calls do nothing.
func (h *Hindered) onClose(n int) {
	h.mu.Lock()
	listFailures, full := h.open[n], len(h.failures) >= maxFailures
	delete(h.open, n)
	h.mu.Unlock()
	if listFailures == nil || full {
		return
	}
	found := listFailures(HinderedWait)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.failures = appendNew(h.failures, found)
}

// All returns the failing topologies of both closed and open clusters. It waits up to timeout for the open clusters to
// respond.
func (h *Hindered) All(timeout time.Duration) []dataflow.Mistake {
	h.mu.Lock()
	out, open := slices.Clone(h.failures), maps.Clone(h.open)
	h.mu.Unlock()
	end := time.Now().Add(timeout)
	for _, n := range slices.Sorted(maps.Keys(open)) {
		if left := time.Until(end); left > 0 && len(out) < maxFailures {
			out = appendNew(out, open[n](left))
		}
	}
	return out
}

// Forget clears the list of registered clusters and the collected failures. Call it before running a program again.
func (h *Hindered) Forget() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.open, h.failures = nil, nil
}

// appendNew appends src to dst, skipping duplicates. The result has at most maxFailures elements.
func appendNew(dst, src []dataflow.Mistake) []dataflow.Mistake {
	for _, m := range src {
		if len(dst) < maxFailures && !slices.Contains(dst, m) {
			dst = append(dst, m)
		}
	}
	return dst
}

// LastWords holds the diagnostics to show when a program exits or times out. Its Hindered field lists the errors of
// topologies that are still failing.
type LastWords struct{ Warnings, Hindered []dataflow.Mistake }

// TellLast reports diagnostics for a program that is about to time out. It waits until just before the deadline of ctx,
// and then passes the warnings and failing topologies to report. It does nothing if ctx has no deadline or is canceled
// first.
func (h *Hindered) TellLast(ctx context.Context, report func(w LastWords)) {
	limit, ok := ctx.Deadline()
	if !ok {
		return
	}
	margin := min(time.Until(limit)/5, HinderedWait/2)
	select {
	case <-ctx.Done():
	case <-time.After(time.Until(limit) - margin):
		report(LastWords{Warnings(), h.All(margin / 2)})
	}
}

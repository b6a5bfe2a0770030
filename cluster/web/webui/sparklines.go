package webui

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
)

type history = monitoring.Series[monitoring.Summary]

// spark is a sparkline: a small chart of one metric over the last five minutes.
type spark struct {
	Slots            int
	Path, Dots, Peak string
}

// sparkOf returns the sparkline of one metric, or nil if there is no history.
func sparkOf(h history, u unit, value func(monitoring.Summary) float64) *spark {
	if len(h.Points) == 0 {
		return nil
	}
	s := spanOf(time.Now(), monitoring.Recent.Lasts(), time.Duration(h.Seconds)*time.Second)
	values := slotValues(s, h.Points, func(p monitoring.Summary) time.Time { return p.At }, value)
	out := &spark{Slots: s.slots, Peak: u.describePeak(peakOf(values), h.LacksPeaks)}
	if out.Path, out.Dots = linePaths(values, max(peakOf(values), u.minTop)); out.Path+out.Dots == "" {
		return nil
	}
	return out
}

// histories caches each module's recent metrics for all viewers of the overview page. Only one refresh runs at a time.
// An entry is refreshed at most once per sampling interval.
type histories struct {
	mu         sync.Mutex
	byModule   map[string]cachedHistory
	refreshing chan struct{} // closed when the running refresh ends; nil if there is none
}

type cachedHistory struct {
	history
	fetched time.Time
}

// get returns the metric histories of the given modules, and refreshes the cache if it is stale. If the context ends
// first, get returns the stale entries, and the refresh continues in the background.
func (h *histories) get(
	ctx context.Context, modules []string, fetch func(ctx context.Context, module string) (history, error),
) map[string]history {
	h.mu.Lock()
	maps.DeleteFunc(h.byModule, func(_ string, c cachedHistory) bool { return time.Since(c.fetched) > cacheTTL })
	outdated := slices.DeleteFunc(slices.Clone(modules), func(m string) bool {
		return time.Since(h.byModule[m].fetched) < monitoring.Recent.Width()
	})
	if h.refreshing == nil && len(outdated) > 0 {
		h.refreshing = make(chan struct{})
		go h.refresh(context.WithoutCancel(ctx), outdated, fetch)
	}
	refreshing := h.refreshing
	h.mu.Unlock()
	if len(outdated) > 0 {
		select {
		case <-refreshing:
		case <-ctx.Done():
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	out := map[string]history{}
	for _, m := range modules {
		out[m] = h.byModule[m].history
	}
	return out
}

func (h *histories) refresh(
	ctx context.Context, modules []string, fetch func(ctx context.Context, module string) (history, error),
) {
	ctx, cancel := context.WithTimeout(ctx, monitoring.Recent.Width())
	defer cancel()
	var fetching sync.WaitGroup
	sem := make(chan struct{}, maxLookups)
	for _, m := range modules {
		if sem <- struct{}{}; ctx.Err() != nil {
			break
		}
		fetching.Go(func() {
			defer func() { <-sem }()
			got, err := status.Within(ctx, func() (history, error) { return fetch(ctx, m) })
			h.mu.Lock()
			defer h.mu.Unlock()
			// If the refresh failed, keep the cached history. The sparkline then ends with a gap.
			if err != nil {
				got = h.byModule[m].history
			}
			h.byModule[m] = cachedHistory{got, time.Now()}
		})
	}
	fetching.Wait()
	h.mu.Lock()
	defer h.mu.Unlock()
	close(h.refreshing)
	h.refreshing = nil
}

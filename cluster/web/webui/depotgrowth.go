package webui

import (
	"maps"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

// depotCache keeps record previews and record counts between refreshes of depot pages.
type depotCache struct {
	previews browse.Previews

	mu     sync.Mutex
	depots map[string]*growth
}

type growth struct {
	began, at time.Time
	baseline  []float64 // each partition's record count at the start of the measurement
	latest    []float64 // how many records each partition has gained recently (see recentGrowth)
}

// To detect a hot partition, partitions are compared by their growth over about growthWindow.
const growthWindow = time.Minute

// recentGrowth returns how many records each partition has gained recently, given the current record counts. It returns
// nil until the depot has gained telemetry.MinHotRecords records.
func (w *depotCache) recentGrowth(depot string, counts []float64) []float64 {
	at := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	maps.DeleteFunc(w.depots, func(_ string, g *growth) bool { return at.Sub(g.at) > cacheTTL })
	g := w.depots[depot]
	if g == nil || len(g.baseline) != len(counts) {
		if w.depots == nil {
			w.depots = map[string]*growth{}
		}
		w.depots[depot] = &growth{began: at, at: at, baseline: counts}
		return nil
	}
	g.at = at
	since, sum := make([]float64, len(counts)), 0.0
	for i := range counts {
		since[i] = max(0, counts[i]-g.baseline[i])
		sum += since[i]
	}
	if sum >= telemetry.MinHotRecords {
		g.latest = since
		if at.Sub(g.began) > growthWindow {
			g.began, g.baseline = at, counts
		}
	}
	return g.latest
}

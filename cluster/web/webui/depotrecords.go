package webui

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

// depotCache caches record previews and record counts between refreshes of depot pages. Records are worth caching
// because they may be large and never change.
type depotCache struct {
	mu       sync.Mutex
	previews map[string]cachedRecords
	depots   map[string]*growth
}

type cachedRecords struct {
	records []record // in offset order
	at      time.Time
}

// since returns the cached records from offset onward, or nil if that offset is not cached.
func (s cachedRecords) since(offset int64) []record {
	if i := slices.IndexFunc(s.records, func(r record) bool { return r.Offset == offset }); i >= 0 {
		return s.records[i:]
	}
	return nil
}

type growth struct {
	began, at time.Time
	baseline  []float64 // each partition's record count at the start of the measurement
	latest    []float64 // how many records each partition has gained recently (see recentGrowth)
}

// These constants control the detection of hot partitions. Partitions are compared by their growth over about
// growthWindow, provided that the depot gained at least minRecordsForSkew records.
const (
	minRecordsForSkew = 20
	growthWindow      = time.Minute
)

// recentGrowth returns how many records each partition has gained recently, given the current record counts. It returns
// nil until the depot has gained minRecordsForSkew records.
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
	if sum >= minRecordsForSkew {
		if g.latest = since; at.Sub(g.began) > growthWindow {
			g.began, g.baseline = at, counts
		}
	}
	return g.latest
}

// records reads one page of a partition's records, starting at the given offset. If the offset is out of range, it
// reads the latest records.
func (a *pageRequest) records(c *client.Opened, module, depot string, q partition, from int64) (partition, error) {
	if q.Silent || q.Len() == 0 {
		return q, nil
	}
	if from < q.Offsets.Start || from >= q.Offsets.End {
		from = max(q.Offsets.Start, q.Offsets.End-maxRecords)
	}
	to := min(from+maxRecords, q.Offsets.End)
	q.Older, q.Newer, q.HasOlder = max(q.Offsets.Start, from-maxRecords), to, from > q.Offsets.Start
	key := fmt.Sprint(module, "/", a.snapshot.State.Modules[module].Now().Number, "/", depot, "/", q.Task)
	w := a.depots
	w.mu.Lock()
	maps.DeleteFunc(w.previews, func(_ string, s cachedRecords) bool { return time.Since(s.at) > cacheTTL })
	cached := w.previews[key]
	w.mu.Unlock()
	page := cachedRecords{records: cached.since(from), at: time.Now()}
	page.records = page.records[:min(int64(len(page.records)), to-from)]
	next := from + int64(len(page.records))
	if next < to {
		rs, err := browse.Records(a.ctx, c.Router, module, depot, q.Task, next, to)
		if err != nil {
			return q, err
		}
		// Concurrent requests share the cached slice. Clip its capacity, so that append makes a copy.
		page.records = page.records[:len(page.records):len(page.records)]
		for _, r := range rs {
			left, text := maxShownBytes, r.Why
			if r.Dropped {
				text = "dropped by a migration"
			}
			page.records = append(page.records, record{r.Offset, value.Beginning(r.Value, &left), text})
		}
	}
	w.mu.Lock()
	if w.previews == nil {
		w.previews = map[string]cachedRecords{}
	}
	w.previews[key] = page
	w.mu.Unlock()
	q.Records = slices.Clone(page.records)
	slices.Reverse(q.Records) // the latest first
	return q, nil
}

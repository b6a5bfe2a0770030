package webui

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// depotCache caches record previews and record counts between refreshes of depot pages. Records are worth caching
// because they may be large and never change.
type depotCache struct {
	mu     sync.Mutex
	shown  map[string]shown
	depots map[string]*growth
}

type shown struct {
	records []record // in offset order
	at      time.Time
}

// since returns the cached records from offset onward, or nil if that offset is not cached.
func (s shown) since(offset int64) []record {
	if i := slices.IndexFunc(s.records, func(r record) bool { return r.Offset == offset }); i >= 0 {
		return s.records[i:]
	}
	return nil
}

type growth struct {
	began, at time.Time
	was       []float64 // each partition's record count at the start of the measurement
	latest    []float64 // each partition's number of new records
}

// These constants control the detection of hot partitions. Detection needs at least minRecordsForSkew new records.
// growthWindow is how long a record counts as new.
const (
	minRecordsForSkew = 20
	growthWindow      = time.Minute
)

// grown returns how many records each partition of a depot has gained recently. It compares the current record counts
// (now) with those from earlier page views. The result is nil until there are enough new records to detect a hot
// partition.
func (w *depotCache) grown(depot string, now []float64) []float64 {
	at := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	maps.DeleteFunc(w.depots, func(_ string, g *growth) bool { return at.Sub(g.at) > cacheTTL })
	g := w.depots[depot]
	if g == nil || len(g.was) != len(now) {
		if w.depots == nil {
			w.depots = map[string]*growth{}
		}
		w.depots[depot] = &growth{began: at, at: at, was: now}
		return nil
	}
	g.at = at
	since, sum := make([]float64, len(now)), 0.0
	for i := range now {
		since[i] = max(0, now[i]-g.was[i])
		sum += since[i]
	}
	if sum >= minRecordsForSkew {
		if g.latest = since; at.Sub(g.began) > growthWindow {
			g.began, g.was = at, now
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
	key := fmt.Sprint(module, "/", a.seen.State.Modules[module].Now().Number, "/", depot, "/", q.Task)
	w := a.watched
	w.mu.Lock()
	maps.DeleteFunc(w.shown, func(_ string, s shown) bool { return time.Since(s.at) > cacheTTL })
	had := w.shown[key]
	w.mu.Unlock()
	now := shown{records: had.since(from), at: time.Now()}
	now.records = now.records[:min(int64(len(now.records)), to-from)]
	missing := from + int64(len(now.records))
	if missing < to {
		rs, err := status.Records(a.ctx, c, module, depot, q.Task, missing, to)
		if err != nil {
			return q, err
		}
		// Clip the slice so that append copies it, because concurrent requests share the cached slice.
		now.records = now.records[:len(now.records):len(now.records)]
		for _, r := range rs {
			left, text := longestShown, r.Why
			if r.Dropped {
				text = "dropped by a migration"
			}
			now.records = append(now.records, record{r.Offset, value.Beginning(r.Value, &left), text})
		}
	}
	w.mu.Lock()
	if w.shown == nil {
		w.shown = map[string]shown{}
	}
	w.shown[key] = now
	w.mu.Unlock()
	q.Records = slices.Clone(now.records)
	slices.Reverse(q.Records) // the latest first
	return q, nil
}

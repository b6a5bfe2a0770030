package worker

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

const (
	// headroom is how much a small heap may grow between garbage collections. With the default GOGC, a busy worker
	// would collect many times per second. Most of that work would be wasted on rescanning the loaded module.
	headroom = 48 << 20
	// The heap may always grow by minHeadroom between garbage collections, even if that exceeds the memory budget.
	minHeadroom = 16 << 20
	limitStep   = 4 << 20
)

// KeepHeadroom tunes the garbage collector to keep this process within the memory budget. The tuning is repeated after
// each collection. GOGC and GOMEMLIMIT in the environment take precedence.
//
// It returns the process's cache of encoded rows, which shrinks when the Go heap needs its memory.
func KeepHeadroom(b Budget) *pstate.EncodedCache {
	rows := pstate.NewEncodedCache(b.rowBytes())
	adjustGC(&collector{
		budget: b.goLimit(), rows: rows, minRows: b.share(16),
		setsPercent: os.Getenv("GOGC") == "", setsLimit: os.Getenv("GOMEMLIMIT") == "",
	})
	return rows
}

// collector holds the garbage collector's current settings. Changing a setting pauses all goroutines, so the values are
// rounded coarsely to make changes rare.
type collector struct {
	budget                 uint64
	rows                   *pstate.EncodedCache
	minRows                int // the size below which rows does not shrink
	setsPercent, setsLimit bool
	percent                int
	limit                  uint64
}

// heap describes the Go runtime's memory after a collection.
type heap struct {
	live uint64
	// scanned is the part of the live heap that contains pointers. It determines the cost of a collection.
	scanned uint64
	// overhead is the memory that cannot hold new objects: stacks, the runtime's own data, and fragmentation.
	overhead uint64
}

func readHeap() heap {
	s := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}, {Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(s)
	at := func(i int) uint64 { return s[i].Value.Uint64() }
	return heap{live: at(0), scanned: min(at(1), at(0)), overhead: at(2) - at(3) - at(4) - at(5)}
}

func adjustGC(c *collector) {
	h := readHeap()
	if percent := h.gcPercent(); c.setsPercent && percent != c.percent {
		c.percent = percent
		debug.SetGCPercent(percent)
	}
	c.rows.SetLimit(max(h.spare(c.budget), c.minRows))
	if limit := h.memoryLimit(c.budget - uint64(c.rows.Mapped())/limitStep*limitStep); c.setsLimit && limit != c.limit {
		c.limit = limit
		debug.SetMemoryLimit(int64(limit))
	}
	runtime.AddCleanup(new(*int), adjustGC, c)
}

// spare returns the part of the budget that the heap does not need before the next collection. It can be negative.
func (h heap) spare(budget uint64) int {
	return int(budget) - int(h.live+h.overhead+max(min(headroom, budget/4), h.scanned))
}

// gcPercent returns a GOGC value between 25 and 400. The value is high for a small heap, to avoid frequent collections.
// It is low for a large heap with few pointers, which is cheap to collect.
func (h heap) gcPercent() int {
	live := max(h.live, 1)
	if live <= headroom {
		return 100 * int(min(headroom/live, 4))
	}
	return 25 * int(min(max((4*max(headroom, 3*h.scanned)+live/2)/live, 1), 4))
}

// memoryLimit returns the Go runtime's memory limit, which is normally budget. If the live data nearly fills the
// budget, the limit is raised so that the garbage collector does not run continuously.
func (h heap) memoryLimit(budget uint64) uint64 {
	needed := h.live + h.overhead + max(minHeadroom, h.scanned/2, h.live/32)
	needed += needed / 32 // add 3%, because the runtime aims that far below its limit
	if needed <= budget {
		return budget
	}
	return (needed/limitStep + 1) * limitStep
}

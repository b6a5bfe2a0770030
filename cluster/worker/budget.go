package worker

import (
	"cmp"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Budget is the memory that a worker process aims to stay within, in bytes. Zero means DefaultBudget. Its methods
// derive the limits of the worker's caches and buffers, which docs/monitoring.md lists.
type Budget int64

const (
	// DefaultBudget is the smallest budget that admits the longest response that a link can carry.
	DefaultBudget Budget = 2 * link.Longest
	// MinBudget leaves room for the process itself and for the buffers of fixed size.
	MinBudget Budget = 128 << 20
)

// Bytes returns the size of the budget.
func (b Budget) Bytes() int64 { return int64(cmp.Or(b, DefaultBudget)) }

// share returns one of n equal parts.
func (b Budget) share(n int) int { return int(b.Bytes() / int64(n)) }

// store is the share of the write buffers and the block cache.
func (b Budget) store() int { return b.share(4) }

// storeOptions returns the options of a worker's store.
func (b Budget) storeOptions(dir string) storage.Options {
	return storage.Options{Dir: dir, Memory: b.store()}
}

// limit sets the limits of an engine that runs the given number of threads.
func (b Budget) limit(cfg *engine.Config, threads int) {
	each := b.share(8) / threads
	cfg.StoreMemory, cfg.Room, cfg.Memory = b.store(), each, task.Memory{Rows: each, Input: each}
}

// inbox is the size of the client requests that may wait for one of the given number of threads.
func (b Budget) inbox(threads int) int { return max(b.share(16)/threads, 1<<20) }

// results returns the memory for the results of selects and depot reads.
func (b Budget) results() *task.Results {
	r := &task.Results{Largest: min(b.share(2), link.Longest), Others: b.share(16)}
	if r.Largest < link.Longest {
		r.Raise = fmt.Sprintf(", or restart the node with a larger --worker-memory (the limit is half of it, up to %d MB)",
			link.Longest>>20)
	}
	return r
}

// goLimit is the share of the Go runtime. A sixteenth of the budget is left for the C allocator and for overshoot.
func (b Budget) goLimit() uint64 {
	limit := b.Bytes() - int64(b.share(16))
	if storage.OutsideGoHeap {
		limit -= int64(b.store())
	}
	return uint64(limit)
}

package worker

import (
	"cmp"
	"fmt"
	"os"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Budget is the memory that a worker process aims to stay within, in bytes. The limits of the worker's caches and
// buffers are derived from it. Zero means DefaultBudget.
type Budget int64

const (
	// DefaultBudget is large enough for the longest possible response, together with the write buffers needed for full
	// throughput.
	DefaultBudget Budget = 640 << 20
	// MinBudget is the smallest budget. It leaves room for the process itself and for the fixed-size buffers.
	MinBudget Budget = 128 << 20
)

// Bytes returns the size of the budget.
func (b Budget) Bytes() int64 { return int64(cmp.Or(b, DefaultBudget)) }

// share returns 1/n of the budget, in bytes.
func (b Budget) share(n int) int { return int(b.Bytes() / int64(n)) }

// storeBytes returns the number of bytes for the store's write buffers and block cache.
func (b Budget) storeBytes() int { return b.share(5) }

// rowBytes returns the largest size of the cache of encoded rows. A small budget is mostly needed for memory that does
// not shrink with it, such as the results that are being sent.
func (b Budget) rowBytes() int {
	const fixed = 160 << 20
	return min(max(b.share(7), int(b.Bytes()-fixed)*2/3), b.share(2))
}

// restartAdvice is the advice for storage errors that require a restart. Waiting is enough, because the node restarts
// workers automatically.
const restartAdvice = "wait for the worker to restart"

// storeOptions returns the options of a worker's store.
func (b Budget) storeOptions(dir string) storage.Options {
	return storage.Options{Dir: dir, Memory: b.storeBytes(), Restart: restartAdvice}
}

// setLimits sets the memory limits in cfg, for an engine with the given number of threads.
func (b Budget) setLimits(cfg *engine.Config, threads int, rows *pstate.EncodedCache) {
	if rows == nil {
		rows = pstate.NewEncodedCache(b.rowBytes())
	}
	perThread := b.share(8) / threads
	cfg.StoreMemory, cfg.Room = b.storeBytes(), perThread
	cfg.Memory = task.Memory{Rows: b.share(20) / threads, Encoded: rows, Input: perThread}
	cfg.Restart = restartAdvice
}

// inboxLimit returns how many bytes of client requests may be queued for each thread, given the number of threads.
func (b Budget) inboxLimit(threads int) int { return max(b.share(16)/threads, 1<<20) }

// outboxLimit returns how many bytes of unconfirmed NoAck appends make a module wait.
func (b Budget) outboxLimit() int64 { return int64(b.share(16)) }

// resultLimits returns the memory limits for the results of selects and depot reads.
func (b Budget) resultLimits() *task.Results {
	r := &task.Results{Largest: link.Longest, Others: b.share(16)}
	if b.Bytes() < DefaultBudget.Bytes() {
		r.Largest = b.share(4)
		r.Raise = fmt.Sprintf(", or restart the node with a larger --worker-memory (%dMB allows results of %d MB)",
			DefaultBudget>>20, link.Longest>>20)
	}
	return r
}

// AllocatorEnv returns environment variables that make glibc's allocator hold on to less memory. It omits variables
// that are already set.
//
// This matters in a cgo build, where the store allocates through glibc. By default, glibc keeps a memory pool per
// thread, and the pools retain several times as much memory as the store's block cache.
func AllocatorEnv() (env []string) {
	for _, v := range [][2]string{
		{"MALLOC_ARENA_MAX", "1"}, {"MALLOC_MMAP_THRESHOLD_", "1048576"}, {"MALLOC_TRIM_THRESHOLD_", "4194304"},
	} {
		if os.Getenv(v[0]) == "" {
			env = append(env, v[0]+"="+v[1])
		}
	}
	return env
}

// goLimit returns the part of the budget that the Go runtime shares with the cache of encoded rows. An eighth of the
// budget is reserved for the C allocator's overhead, and for times when the runtime exceeds its soft limit.
func (b Budget) goLimit() uint64 {
	limit := b.Bytes() - int64(b.share(8))
	if storage.OutsideGoHeap {
		limit -= int64(b.storeBytes())
	}
	return uint64(limit)
}

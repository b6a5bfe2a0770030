package pstate

import (
	"math"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Budget is the memory limit that several partitions share for their row caches. It is not synchronized, so these
// partitions must not be used concurrently.
type Budget struct {
	bytes, shared, own int
	encoded            *EncodedCache
}

// NewBudget returns a memory budget for cached rows. The first argument limits the total bytes of all partitions. The
// second is how many bytes each partition may cache even when the total limit is reached. Evicted rows move to the
// given EncodedCache, which may be nil.
func NewBudget(shared, own int, encoded *EncodedCache) Budget {
	return Budget{shared: shared, own: own, encoded: encoded}
}

// add updates the cache's memory accounting for the row w. sign is 1 when the row enters the cache, and -1 when it
// leaves.
func (r *rows) add(w *row, sign int) {
	n := sign * (int(w.size) + len(w.key) + rowBytes)
	r.bytes += n
	r.budget.bytes += n
}

func (r *rows) full() bool { return r.bytes > r.budget.own && r.budget.bytes > r.budget.shared }

// decodedSize estimates the memory use of v in bytes, given the length of its encoding. The overhead of the decoded
// form is capped at 32 bytes per encoded byte.
func decodedSize(v any, encoded int) uint32 {
	return uint32(min(uint64(encoded)+min(uint64(value.Overhead(v)), 32*uint64(encoded)), math.MaxInt32))
}

package pstate

import (
	"math"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Budget is the memory limit that several partitions share for their row caches. It is not synchronized, so these
// partitions must not be used concurrently.
type Budget struct {
	bytes, limit, own int
	encoded           *EncodedCache
}

// NewBudget returns a memory budget that several partitions share for their cached rows. The limit is their total, in
// bytes. Even when the limit is reached, each partition may cache minPerPartition bytes. Evicted rows move to the given
// EncodedCache, unless it is nil.
func NewBudget(limit, minPerPartition int, encoded *EncodedCache) Budget {
	return Budget{limit: limit, own: minPerPartition, encoded: encoded}
}

// add updates the cache's memory accounting for the row w. sign is 1 when the row enters the cache, and -1 when it
// leaves.
func (r *rows) add(w *row, sign int) {
	n := sign * (int(w.size) + len(w.key) + rowBytes)
	r.bytes += n
	r.budget.bytes += n
}

func (r *rows) full() bool { return r.bytes > r.budget.own && r.budget.bytes > r.budget.limit }

// decodedSize estimates how many bytes v takes in memory: its encoded length, plus an overhead. The overhead is only a
// rough guess, so it is capped at 32 times the encoded length.
func decodedSize(v any, encoded int) uint32 {
	return uint32(min(uint64(encoded)+min(uint64(value.Overhead(v)), 32*uint64(encoded)), math.MaxInt32))
}

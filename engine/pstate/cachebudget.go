package pstate

import (
	"math"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Budget is what partitions have in their caches together. Only one of them is used at a time.
type Budget struct {
	bytes, shared, own int
	encoded            *EncodedCache
}

// NewBudget returns a Budget of shared bytes. A partition may always cache own bytes, even if the Budget is used up.
// Evicted rows move to encoded, unless it is nil.
func NewBudget(shared, own int, encoded *EncodedCache) Budget {
	return Budget{shared: shared, own: own, encoded: encoded}
}

// add counts a row in the cache, or with -1 out of it.
func (r *rows) add(w *row, sign int) {
	n := sign * (int(w.size) + len(w.key) + rowBytes)
	r.bytes += n
	r.budget.bytes += n
}

func (r *rows) full() bool { return r.bytes > r.budget.own && r.budget.bytes > r.budget.shared }

// decodedSize estimates the memory of a value from the length of its encoding. One byte decodes to at most about 32.
func decodedSize(v any, encoded int) uint32 {
	return uint32(min(uint64(encoded)+min(uint64(value.Overhead(v)), 32*uint64(encoded)), math.MaxInt32))
}

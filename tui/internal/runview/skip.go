package runview

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// SkipList returns the argument for Again that skips one more failing record.
func (r *Run) SkipList(w journal.Work) []journal.Work { return append(slices.Clone(r.Skipped), w) }

// GoToSkipped must be called after the rerun with a SkipList has been stored. It moves to the entry that skips the
// last record of the list, and reports false if that record did not fail this time.
func (r *Run) GoToSkipped(skip []journal.Work) bool {
	last := len(skip) - 1
	n := r.Travel.SkipPosition(skip[last])
	if n == 0 {
		r.Skipped = skip[:last]
		return false
	}
	r.Skipped = skip
	r.GoTo(n)
	return true
}

package valueview

import (
	"cmp"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// WalkDiff calls report for each difference between two values. It passes the formatted keys of its path.
//
// A nested collection that was added or removed is reported once, as a whole. A top-level map is reported
// entry by entry, even if the other value is nil.
func WalkDiff(before, after any, report func(path []string, c brief.Change)) {
	if value.KindOf(cmp.Or(before, after)) == value.KindMap {
		before, after = cmp.Or[any](before, value.EmptyMap), cmp.Or[any](after, value.EmptyMap)
	}
	for c := range brief.Changes(before, after) {
		c.Added, c.Removed = c.Added || before == nil, c.Removed || after == nil
		report(pathOf(c, after, brief.Printer{}, MaxFormatted), c)
	}
}

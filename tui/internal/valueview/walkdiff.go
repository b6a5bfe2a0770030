package valueview

import (
	"cmp"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// WalkDiff calls report for each difference between two values. It passes the keys that lead to the difference, and the
// old and new value as value.String prints them, or shortened if they are huge. A missing value is "".
//
// A nested collection that was added or removed is reported once, as a whole. A top-level map is reported
// entry by entry, even if the other value is nil.
func WalkDiff(before, after any, report func(path []string, before, after string)) {
	if value.KindOf(cmp.Or(before, after)) == value.KindMap {
		before, after = cmp.Or[any](before, value.EmptyMap), cmp.Or[any](after, value.EmptyMap)
	}
	for c := range brief.Changes(before, after) {
		was, is := value.String(c.Old), value.String(c.New)
		if len(was)+len(is) > MaxFormatted {
			was, is = brief.Pair(c.Old, c.New, SentenceWidth)
		}
		if c.InSet {
			was, is = Present, Present
		}
		if c.Added || before == nil {
			was = ""
		} else if c.Removed || after == nil {
			is = ""
		}
		report(pathOf(c, after, brief.Printer{}, MaxFormatted), was, is)
	}
}

// Present is the value that WalkDiff reports for a member of a set. For example, adding a member is reported as a
// change from "" to Present.
const Present = "present"

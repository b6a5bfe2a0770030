package journal

import (
	"unsafe"

	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// appendDetector recognizes that a list has only grown at the end, which is the most common change to a large list.
// This is cheaper than a full diff. The detector caches the elements of the last list it saw, because the next change
// is usually to the same list.
type appendDetector struct {
	list         *value.List
	elems, spare []any
}

// detect checks whether the new list is the old list with a few elements appended. If so, it returns the diff.
func (a *appendDetector) detect(old, new *value.List) (d diff.Diff, ok bool) {
	n := old.Len()
	if new.Len() <= n || new.Len() > n+smallDiffSteps {
		return d, false
	}
	if a.list != old {
		a.elems = a.elems[:0]
		for e := range old.All() {
			a.elems = append(a.elems, e)
		}
	}
	all := a.spare[:0]
	ok = true
	for e := range new.All() {
		if i := len(all); i < n && !identical(a.elems[i], e) {
			ok = false
			break
		}
		all = append(all, e)
	}
	if !ok {
		a.list = old
		return d, false
	}
	a.list, a.elems, a.spare = new, all, a.elems
	steps := make([]diff.Diff, 0, smallDiffSteps)
	for i := n; i < len(all); i++ {
		steps = append(steps, diff.Diff{Kind: diff.KindInsert, Path: []any{int64(i)}, Value: all[i]})
	}
	return diff.Join(steps...), true
}

// identical reports whether a and b are the same object in memory. Values are immutable, so this
// implies equality.
func identical(a, b any) bool {
	return *(*[2]uintptr)(unsafe.Pointer(&a)) == *(*[2]uintptr)(unsafe.Pointer(&b))
}

package pstate

import (
	"slices"
	"strings"
)

// dirtyRows holds the rows that the running batch has changed. It sorts them lazily: new rows collect in a slice, and
// move to the tree only when a scan needs them in key order. Most batches sort just once, at the end.
type dirtyRows struct {
	tree     tree[*row]
	unsorted []*row // rows not yet added to the tree
}

func (d *dirtyRows) len() int { return d.tree.Len() + len(d.unsorted) }

// add adds a row that has just become dirty. The row must not be in d yet.
func (d *dirtyRows) add(w *row) { d.unsorted = append(d.unsorted, w) }

// replace stores w in place of the dirty row with the same key.
func (d *dirtyRows) replace(w *row) {
	d.ordered().beforeWrite()
	d.tree.Set(w.key, w)
}

// ordered returns all rows as a tree.
func (d *dirtyRows) ordered() *tree[*row] {
	if len(d.unsorted) > 0 {
		d.tree.beforeWrite()
		for _, w := range d.unsorted {
			d.tree.Set(w.key, w)
		}
		d.clearUnsorted()
	}
	return &d.tree
}

// sort sorts the rows, so that d.all yields them in key order.
func (d *dirtyRows) sort() {
	if d.tree.Len() > 0 {
		d.ordered()
	}
	slices.SortFunc(d.unsorted, func(a, b *row) int { return strings.Compare(a.key, b.key) })
}

func (d *dirtyRows) all(yield func(*row) bool) {
	more := true
	d.tree.Scan(func(_ string, w *row) bool {
		more = yield(w)
		return more
	})
	for i := 0; more && i < len(d.unsorted); i++ {
		more = yield(d.unsorted[i])
	}
}

func (d *dirtyRows) clear() {
	d.tree.Clear()
	d.clearUnsorted()
}

func (d *dirtyRows) clearUnsorted() {
	clear(d.unsorted)
	if d.unsorted = d.unsorted[:0]; cap(d.unsorted) > 1024 {
		d.unsorted = nil
	}
}

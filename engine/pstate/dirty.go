package pstate

import (
	"slices"
	"strings"
)

// dirtyRows holds the rows that the running batch has changed. A row is first added to "recent", which is unsorted. It
// moves to the tree only when a scan needs the rows in key order. Most batches therefore sort their rows just once, at
// the end.
type dirtyRows struct {
	tree   tree[*row]
	recent []*row // rows not yet added to the tree
}

func (d *dirtyRows) len() int { return d.tree.Len() + len(d.recent) }

// add adds a row that was not dirty.
func (d *dirtyRows) add(w *row) { d.recent = append(d.recent, w) }

// replace stores w in place of the dirty row with the same key.
func (d *dirtyRows) replace(w *row) {
	d.ordered().change()
	d.tree.Set(w.key, w)
}

// ordered returns all rows as a tree.
func (d *dirtyRows) ordered() *tree[*row] {
	if len(d.recent) > 0 {
		d.tree.change()
		for _, w := range d.recent {
			d.tree.Set(w.key, w)
		}
		d.forgetRecent()
	}
	return &d.tree
}

// sort sorts the rows, so that d.all yields them in key order.
func (d *dirtyRows) sort() {
	if d.tree.Len() > 0 {
		d.ordered()
	}
	slices.SortFunc(d.recent, func(a, b *row) int { return strings.Compare(a.key, b.key) })
}

func (d *dirtyRows) all(yield func(*row) bool) {
	more := true
	d.tree.Scan(func(_ string, w *row) bool {
		more = yield(w)
		return more
	})
	for i := 0; more && i < len(d.recent); i++ {
		more = yield(d.recent[i])
	}
}

func (d *dirtyRows) clear() {
	d.tree.Clear()
	d.forgetRecent()
}

func (d *dirtyRows) forgetRecent() {
	clear(d.recent)
	if d.recent = d.recent[:0]; cap(d.recent) > 1024 {
		d.recent = nil
	}
}

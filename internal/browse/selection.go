package browse

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A selection identifies the selected row by its keys, so that no read can move it to another element.
type selection struct {
	state selectionState
	// at is the position of the page's element, and inner has the keys from there to a row within it.
	at    Position
	inner []any
	// isRest is set for the row that stands for omitted elements.
	isRest bool
}

type selectionState int

const (
	floating selectionState = iota // at is only a position; the next read selects the nearest element
	initial                        // at is the element that a read has selected
	chosen                         // at is the element that the user has selected
)

func keyAt(at Position) selection { return selection{state: chosen, at: at} }

// selection returns the selection for the results of Reader.Find.
func (m Match) selection(err error) selection {
	if err != nil {
		return selection{at: m.Position}
	}
	return keyAt(m.Position)
}

// Selected returns the selected row, if there are any.
func (b *Browser) Selected() (Row, bool) {
	if b.Cursor < len(b.Rows) {
		return b.Rows[b.Cursor], true
	}
	return Row{}, false
}

func (b *Browser) selectRow(i int, state selectionState) {
	row := b.Rows[i]
	b.Cursor, b.selection = i, selection{state, row.anchor, row.inner, row.Omitted != 0}
}

// chosenKey returns the top-level key that the user has selected or opened in o, if any.
func (b *Browser) chosenKey(o Object) (key any, ok bool) {
	switch {
	case b.lookup.state == carried:
		return b.lookup.key, true
	case len(b.Place.Keys) > 0:
		return b.Place.Keys[0], o.Keyed
	}
	return b.selection.at.Key, o.Keyed && b.selection.state == chosen
}

// findSelection sets Cursor. If the selected element has no row, it inserts one that says why. If a part of the element
// has none, the cursor stays on the innermost value that contained it.
func (b *Browser) findSelection() {
	s := &b.selection
	if _, stays := b.Page.search(s.at); !stays && s.state != floating && b.Missing[s.at.Task] == nil {
		hasKey := func(e Element) bool { return !e.IsPartition && value.Equal(e.Key, s.at.Key) }
		if i := slices.IndexFunc(b.Page.Elements, hasKey); i >= 0 {
			s.at.Task = b.Page.Elements[i].Task // the entry is on another task
		}
	}
	i, found := slices.BinarySearchFunc(b.Rows, s.at, func(r Row, at Position) int { return r.anchor.Compare(at) })
	mayExist := b.Page.Exists || len(b.Missing) > 0
	if !found && s.state != floating && mayExist {
		b.Rows = slices.Insert(b.Rows, i, b.placeholder())
	}
	b.Cursor = max(0, min(i, len(b.Rows)-1))
	for i++; i < len(b.Rows) && b.Rows[i].Depth > 0; i++ {
		keys := b.Rows[i].inner
		leadsThere := slices.EqualFunc(keys, s.inner[:min(len(keys), len(s.inner))], value.Equal)
		if leadsThere && (b.Rows[i].Omitted == 0 || s.isRest && len(keys) == len(s.inner)) {
			b.Cursor = i
		}
	}
}

// placeholder returns the row of a selected element that the page lacks.
func (b *Browser) placeholder() Row {
	at := b.selection.at
	e := Element{Key: at.Key, Task: at.Task, Home: at.Task, Problem: "does not exist now"}
	e.IsPartition = b.Place.Task == NoTask && at.Key == nil
	if len(b.Missing) > 0 {
		e.Problem = "cannot tell whether it exists"
	}
	row := Row{Element: e, Place: b.Place.Of(e), In: b.Page.Kind, anchor: at}
	if !b.Page.Exists {
		row.In = value.KindMap
	}
	return row
}

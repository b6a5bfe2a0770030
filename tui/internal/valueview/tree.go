package valueview

import (
	"iter"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Tree draws a value with one element per row. A nested collection is expanded if it does not fit in its row or
// contains the highlighted write. Set the options, call Build once, and read the results.
type Tree struct {
	// Width is the available width in cells.
	Width int
	// Gutter precedes each row. Two spaces leave room for the marker of the written row.
	Gutter string
	// Write is the write to highlight, or nil.
	Write *journal.Entry
	// Marks are locations that are expanded, and have MarkGlyph in their gutter. It may be nil.
	Marks     *Marks
	MarkGlyph string
	// All expands long collections, which are otherwise abbreviated to their first and last elements.
	All bool
	// Limit is the number of leading elements shown per collection if All is set, or 0 for no limit.
	Limit int
	// MoreHint follows the number of omitted elements, to tell the user how to see them.
	MoreHint string
	// Keys colours partitioning keys. It may be nil.
	Keys *KeyColors

	// Rows holds the rows that Build drew.
	Rows []string
	// Paths holds, for each row, the keys that lead to its element.
	Paths [][]any
	path  []any // where the next one does
	// WriteRow is the index of the row that shows Write, or -1.
	WriteRow int
	// WriteEnd is the index of the last row that shows Write if it takes several rows, and otherwise 0.
	WriteEnd int
	// MarkRows holds the indexes of the rows that show Marks.
	MarkRows []int
}

// stem is the lines of a tree that stand before the rows of some elements. Those at the top have
// none.
type stem struct {
	lines string
	inner bool
}

// row is what stands before the row of an element, and before those of its own elements.
func (s stem) row(last bool) (at string, under stem) {
	switch {
	case !s.inner:
		return "", stem{inner: true}
	case last:
		return s.lines + draw.Border.Render("└─ "), stem{s.lines + "   ", true}
	}
	return s.lines + draw.Border.Render("├─ "), stem{s.lines + draw.Border.Render("│") + "  ", true}
}

// element is a part of a collection: what stands before it, and itself.
type element struct {
	key   any
	label string
	v     any
	bare  bool // an element of a set: it has no value beside itself
	fixed bool // a field, or a place in a list: its name is no value of the program
	keys  *KeyColors
}

// called is what an element is called, with the keys of the run in their colours.
func (e element) called() string {
	if e.fixed || e.keys == nil {
		return e.label
	}
	return e.keys.FormatKey(e.key)
}

// name is an element up to its value; names that are padded alike have their values below each
// other.
func (e element) name(labels int) string {
	if e.bare {
		return e.called()
	}
	return draw.Pad(e.called()+":", labels+1) + " "
}

// line is an element in one row.
func (e element) line(labels int) string {
	if e.bare {
		return e.called()
	}
	return e.name(labels) + e.shown(MaxFormatted)
}

// shown is the value of an element.
func (e element) shown(w int) string {
	if e.fixed {
		return e.keys.FormatNamed(e.label, e.v, w)
	}
	return e.keys.Compact(e.v, w)
}

// head is the row above those of an element's own elements.
func (e element) head() string {
	if r, ok := e.v.(*value.Record); ok {
		return e.called() + ": " + draw.Sanitize(r.TypeName())
	}
	return e.called()
}

// MaxKeyWidth is the maximum width to which keys are padded to align their values.
const MaxKeyWidth = 24

// Long collections show their beginning, their end and what was written.
const (
	longCollection = 24
	shownFirst     = 12
	shownLast      = 4
)

// elements are the parts of a collection, in order.
func elements(v any) iter.Seq[element] {
	return func(yield func(element) bool) {
		brief.Elements(v)(func(e brief.Element) bool { return yield(newElement(v, e)) })
	}
}

func newElement(in any, e brief.Element) element {
	switch in.(type) {
	case *value.Map:
		return element{key: e.Key, label: Format(e.Key), v: e.Value}
	case *value.Set:
		return element{key: e.Key, label: Format(e.Key), bare: true}
	}
	return element{key: e.Key, label: draw.OneLine(value.Text(e.Key)), v: e.Value, fixed: true}
}

// elementAt is the element of a collection that has a key; ok says that there is one.
func elementAt(v, key any) (e element, ok bool) {
	found, ok := brief.At(v, key)
	return newElement(v, brief.Element{Key: key, Value: found}), ok
}

// lastElements are the last n elements of a collection that has more.
func lastElements(v any, n int) []element {
	var out []element
	switch v := v.(type) {
	case *value.Map:
		for k, e := range v.Backward() {
			if out = append(out, element{key: k, label: Format(k), v: e}); len(out) == n {
				break
			}
		}
	case *value.Set:
		for e := range v.Backward() {
			if out = append(out, element{key: e, label: Format(e), bare: true}); len(out) == n {
				break
			}
		}
	case *value.List:
		for i := v.Len() - 1; len(out) < n; i-- {
			e, _ := elementAt(v, int64(i))
			out = append(out, e)
		}
	case *value.Record:
		all := slices.Collect(elements(v))
		return all[len(all)-n:]
	}
	slices.Reverse(out)
	return out
}

// Build draws v into Rows and sets the other results.
func (t *Tree) Build(v any) {
	t.WriteRow = -1
	var path []any
	if t.Write != nil {
		path = t.Write.Path
	}
	switch {
	case t.Write != nil && len(path) == 0 && t.long(""):
		t.changed("whole value", stem{inner: true})
	case t.Write != nil && len(path) == 0:
		t.written("", t.Write)
	case brief.IsLeaf(v):
		t.row(false, t.Keys.Compact(v, t.Width-draw.Width(t.Gutter)))
	default:
		t.collection(v, path, t.Write != nil, stem{})
	}
}

// row adds a row, marked when it is the one that was written.
func (t *Tree) row(lit bool, text string) {
	gutter := t.Gutter
	if lit {
		gutter = draw.Current.Render(draw.HereGlyph) + " "
		t.WriteRow = len(t.Rows)
	} else if len(t.path) > 0 && t.Marks.Has(t.path) && !t.continues() {
		gutter, t.MarkRows = t.MarkGlyph+" ", append(t.MarkRows, len(t.Rows))
	}
	t.Rows, t.Paths = append(t.Rows, gutter+text), append(t.Paths, slices.Clone(t.path))
}

// continues reports whether the next row belongs to an element that already has a row.
func (t *Tree) continues() bool {
	if len(t.Paths) == 0 {
		return false
	}
	last := t.Paths[len(t.Paths)-1]
	return slices.EqualFunc(last[:min(len(last), len(t.path))], t.path, value.Equal)
}

// collection draws the elements of v. path leads on to what was written, when lit.
func (t *Tree) collection(v any, path []any, lit bool, s stem) {
	written := func(element) bool { return false }
	if lit && len(path) > 0 {
		written = func(e element) bool { return value.Equal(e.key, path[0]) }
	}
	es, gap := t.shown(v, path, written)
	labels, on := 0, -1
	for i, e := range es {
		es[i].keys = t.Keys
		labels = max(labels, min(draw.Width(es[i].called()), MaxKeyWidth))
		if written(e) {
			on = i
		}
	}
	if lit && len(path) == 1 && t.Write.Removed {
		at, _ := s.row(len(es) == 0)
		t.gone(path[0], at)
	}
	for i, e := range es {
		if i == gap {
			at, _ := s.row(false)
			t.row(false, at+draw.Muted.Render("… "+strconv.Itoa(brief.Len(v)-len(es))+" more"+t.MoreHint))
		}
		at, under := s.row(i == len(es)-1)
		t.element(e, path, i == on, at, under, labels)
	}
}

// shown are the elements that are drawn. Those of a long collection are its first and last ones, and what was written;
// others are left out before the element number gap, -1 for nowhere. It takes as long for a million elements.
func (t *Tree) shown(v any, path []any, written func(element) bool) (es []element, gap int) {
	n, first := brief.Len(v), shownFirst
	if t.All {
		first = n
		if t.Limit > 0 {
			first = t.Limit
		}
	}
	if n <= max(longCollection, first+shownLast) {
		return slices.Collect(elements(v)), -1
	}
	for e := range elements(v) {
		if len(es) == first {
			if !written(e) {
				break
			}
			first++ // it follows them
		}
		es = append(es, e)
	}
	last := lastElements(v, shownLast)
	if len(path) > 0 && !slices.ContainsFunc(es, written) && !slices.ContainsFunc(last, written) {
		if e, ok := elementAt(v, path[0]); ok && written(e) {
			last = append([]element{e}, last...)
		}
	}
	marked := t.Marks.within(t.path)
	for _, key := range slices.Backward(marked[:min(len(marked), shownFirst)]) {
		same := func(e element) bool { return value.Equal(e.key, key) }
		if e, ok := elementAt(v, key); ok && !slices.ContainsFunc(es, same) && !slices.ContainsFunc(last, same) {
			last = slices.Insert(last, 0, e)
		}
	}
	if len(es)+len(last) == n {
		return append(es, last...), -1
	}
	return append(es, last...), len(es)
}

func (t *Tree) element(e element, path []any, lit bool, at string, under stem, labels int) {
	t.path = append(t.path, e.key)
	defer func() { t.path = t.path[:len(t.path)-1] }()
	room := t.Width - draw.Width(t.Gutter)
	opened := lit || len(t.Marks.within(t.path)) > 0
	switch line := at + e.line(labels); {
	case lit && len(path) == 1 && t.long(at+e.name(labels)):
		t.changed(at+e.head(), under)
	case lit && len(path) == 1:
		t.written(at+e.name(labels), t.Write)
	case e.bare:
		t.row(false, line)
	case !opened && (brief.IsLeaf(e.v) || brief.IsEmpty(e.v) || draw.Width(line) <= room):
		if name := at + e.name(labels); draw.Width(line) > room {
			line = name + e.shown(room-draw.Width(name))
		}
		t.row(false, draw.Truncate(line, room))
	default:
		t.row(false, at+e.head())
		var rest []any
		if lit {
			rest = path[1:]
		}
		t.collection(e.v, rest, lit, under)
	}
}

// written draws the row of what was written, behind its name, with what was there before.
func (t *Tree) written(name string, e *journal.Entry) {
	switch {
	case e.Removed:
		name += "removed, was " + draw.WithStyle(draw.Removed, t.Keys.Format(e.Old))
	case e.Container == journal.InSet && e.Old != nil:
		name += draw.Muted.Render("  already present")
	case e.Container == journal.InSet:
		name += draw.Added.Render("  + new")
	case e.Old == nil:
		name += draw.Muted.Render("nil "+draw.ChangeGlyph+" ") + draw.WithStyle(draw.Added, t.Keys.Format(e.New))
	default:
		name += t.change(e.Old, e.New)
	}
	t.row(true, name)
}

// gone draws the row of what was removed and is in the collection no more.
func (t *Tree) gone(key any, at string) {
	if t.Write.Container == journal.InSet {
		t.row(true, at+draw.WithStyle(draw.Removed, t.Keys.FormatKey(key))+"  removed")
		return
	}
	t.written(at+element{key: key, label: Format(key), keys: t.Keys}.name(0), t.Write)
}

package browse

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// Change is the difference of an element between two reads.
type Change int

// The kinds of change.
const (
	Unchanged Change = iota
	Added
	Changed
	Removed
)

// A Row is an element of a page, or a part of an expanded element.
type Row struct {
	Element
	Place Place
	// In is the kind of the value that holds the element. Depth is 0 for an element of the page.
	In    value.Kind
	Depth int
	// Expanded is set if the following rows have the value's elements.
	Expanded bool
	// Omitted is not 0 in the row that stands for the unread elements of Place. It is their number, or value.Uncounted.
	Omitted int
	Change  Change
	Was     any // set if Change is Changed
	// Millis is Record.Millis for a match of a Scan.
	Millis int64

	anchor Position // of the page's element
	inner  []any    // the keys from that element to this one
}

// CanOpen reports whether the value has more to show than its row can.
func (e Element) CanOpen() bool {
	switch v := e.Value.(type) {
	case string:
		return len(v) > pieceBytes/2
	case []byte:
		return len(v) > pieceBytes/4
	}
	_, _, isShortened := value.AsShortened(e.Value)
	return isShortened || !brief.IsLeaf(e.Value)
}

// covers reports whether the page would have an element if that existed.
func (p Page) covers(e Element) bool {
	if len(p.Elements) == 0 {
		return !p.MoreBefore && !p.MoreAfter
	}
	first, last := p.Elements[0].Position(), p.Elements[len(p.Elements)-1].Position()
	return (!p.MoreBefore || e.Position().Compare(first) >= 0) && (!p.MoreAfter || e.Position().Compare(last) <= 0)
}

// lacks reports whether an element is known to have been absent when its task last answered.
func (p Page) lacks(e Element) bool {
	if _, found := p.search(e.Position()); found {
		return false
	}
	if p.Missing[e.Task] != nil {
		return p.lastWhole != nil && p.lastWhole.lacks(e)
	}
	return p.covers(e)
}

// Compare returns a row for each element of now, and for each one that has been removed since was. An element that only
// one of the pages covers is not marked.
func Compare(was, now Page) (rows []Row) {
	for _, e := range now.Elements {
		row := Row{Element: e, In: now.Kind}
		if i, found := was.search(e.Position()); found && !value.Equal(was.Elements[i].Value, e.Value) {
			row.Change, row.Was = Changed, was.Elements[i].Value
		} else if !found && was.lacks(e) {
			row.Change = Added
		}
		rows = append(rows, row)
	}
	for _, e := range was.Elements {
		if now.Missing[e.Task] == nil && now.lacks(e) {
			rows = append(rows, Row{Element: e, In: was.Kind, Change: Removed})
		}
	}
	slices.SortFunc(rows, func(a, b Row) int { return a.Position().Compare(b.Position()) })
	return rows
}

// Differs reports whether Compare would mark a row.
func Differs(was, now Page) bool {
	return slices.ContainsFunc(Compare(was, now), func(r Row) bool { return r.Change != Unchanged })
}

// pageOf returns the elements that a summary has, and the number of the others.
func pageOf(v any, owner Element) (p Page, omitted int) {
	part, omitted, isShortened := value.AsShortened(v)
	if isShortened {
		v = part
	}
	for _, e := range brief.First(v, maxExpandedElements) {
		p.Elements = append(p.Elements, Element{Key: e.Key, Value: e.Value, Task: owner.Task, Home: owner.Home})
	}
	omitted += brief.Len(v) - len(p.Elements)
	p.Kind, p.MoreAfter = value.KindOf(v), omitted != 0
	p.sort()
	return p, omitted
}

// These limit the rows of an element that was read whole, such as a record.
const maxExpandedElements, maxExpandedDepth = 32, 3

// expand appends a row, followed by the rows of its elements. Records within it keep one row.
func expand(rows []Row, row Row) []Row {
	now, omitted := pageOf(row.Value, row.Element)
	isInnerRecord := now.Kind == value.KindRecord && row.Depth > 0
	row.Expanded = len(now.Elements) > 0 && row.In != value.KindSet && row.Change != Removed && !isInnerRecord &&
		row.Depth < maxExpandedDepth && !row.isPreview
	if rows = append(rows, row); !row.Expanded {
		return rows
	}
	was := now
	if row.Change != Unchanged {
		was, _ = pageOf(row.Was, row.Element)
	}
	elements := Compare(was, now)
	if r, ok := row.Value.(*value.Record); ok && now.Kind == value.KindRecord { // in the order in which they are typed
		index := func(field Row) int { return value.TypeOf(r).Index(value.Text(field.Key)) }
		slices.SortFunc(elements, func(a, b Row) int { return index(a) - index(b) })
	}
	for _, part := range elements {
		part.Place, part.Depth, part.anchor = row.Place.Of(part.Element), row.Depth+1, row.anchor
		part.inner = append(slices.Clip(row.inner), part.Key)
		rows = expand(rows, part)
	}
	if omitted != 0 {
		row.Depth, row.Omitted, row.Change = row.Depth+1, omitted, Unchanged
		rows = append(rows, row)
	}
	return rows
}

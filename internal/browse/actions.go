package browse

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// An Action changes a Browser.
type Action func(ctx context.Context, r *Reader, b *Browser)

// Refresh reads the visible rows again, and repeats a lookup or the parts of a scan that have failed.
func Refresh(ctx context.Context, r *Reader, b *Browser) {
	if b.Scan != nil {
		b.advanceScan(ctx, r, (*Scan).Retry)
	}
	was, _ := b.Selected()
	if b.lookup.hasFailed() {
		b.retryLookup(ctx, r)
	}
	b.readAround(ctx, r, max(b.Line, b.Cursor-b.Top(b.Height))+1, b.Height-min(b.Line, b.Cursor, b.Height-1)+1)
	if len(b.Rows) < b.Height && (b.Page.MoreBefore || b.Page.MoreAfter) {
		b.read(ctx, r)
	}
	now, _ := b.Selected()
	if !value.Equal(was.Key, now.Key) || !value.Equal(was.Value, now.Value) || len(b.Unasked) > 0 {
		FindLinks(ctx, r, b)
	}
}

// FindLinks sets Links. The element's value is tried before the key of a nested map.
func FindLinks(ctx context.Context, r *Reader, b *Browser) {
	b.Links, b.Unasked = nil, nil
	row, ok := b.Selected()
	isPiece := row.In == value.KindString || row.In == value.KindBytes
	if !ok || b.Scan != nil || row.Problem != "" || row.Omitted != 0 || isPiece {
		return
	}
	kind := value.KindOf(row.Value)
	if row.Value != nil && (!row.Expanded || kind == value.KindList || kind == value.KindRecord) {
		b.Links, b.Unasked = r.Links(ctx, row.Place, row.Value)
	}
	if b.Links == nil && row.In == value.KindMap && !row.CanOpen() && len(row.Place.Keys) > 1 && !r.mayBeField(row.Place) {
		links, unasked := r.Links(ctx, row.Place, row.Key)
		maps.Copy(unasked, b.Unasked)
		b.Links, b.Unasked = links, unasked
	}
}

// mayBeField reports whether the last key of a place can be the name of a field, which refers to nothing.
func (r *Reader) mayBeField(p Place) bool {
	o, _ := r.Object(p.Object)
	last := len(p.Keys) - 1
	if s := o.SchemaAt(p.Keys[:last]); s != nil && s.Kind != pstate.ClassSchema {
		return s.Kind == pstate.FixedSchema
	}
	return value.KindOf(p.Keys[last]) == value.KindString
}

// Move moves the selection by d rows, but by at most one screen. It reads only when it runs out of rows.
func Move(d int) Action {
	return func(ctx context.Context, r *Reader, b *Browser) {
		b.clearLookup()
		lacks := func(from, to int) bool { return from < 0 && b.Page.MoreBefore || to >= len(b.Rows) && b.Page.MoreAfter }
		d := max(-b.Height, min(d, b.Height))
		b.Line = b.Cursor - b.Top(b.Height)
		if d == 1 || d == -1 {
			b.Line = max(0, min(b.Line+d, b.Height-1))
		}
		if lacks(b.Cursor+d, b.Cursor+d) {
			b.read(ctx, r)
		}
		if len(b.Rows) == 0 {
			return
		}
		b.selectRow(max(0, min(b.Cursor+d, len(b.Rows)-1)), chosen)
		if top := b.Cursor - b.Line; lacks(top, top+b.Height-1) {
			b.read(ctx, r)
		}
		if len(b.Rows) > 0 { // that read may have removed a nested row before the user has seen it
			b.selectRow(b.Cursor, chosen)
		}
	}
}

// Jump selects the first or the last element. At the end of a depot, the selection follows new records.
func Jump(to Edge) Action {
	return func(ctx context.Context, r *Reader, b *Browser) {
		b.clearLookup()
		b.selection, b.Cursor = selection{at: Position{Edge: to}}, 0
		if to == End {
			b.Cursor = max(0, len(b.Rows)-1)
		}
		b.read(ctx, r)
		if b.selection.state == initial {
			b.selection.state = chosen
		}
	}
}

// push opens a place. If the selection is an element, that is expanded.
func (b *Browser) push(ctx context.Context, r *Reader, p Place, s selection) {
	parent := *b
	parent.clearLookup()
	*b = Browser{Place: p, Height: b.placeHeight(), Parent: &parent, selection: s, expanded: s.at}
	if parent.Place.Object == "" {
		b.Parent = nil
	}
	b.read(ctx, r)
}

// CanOpen reports whether the selected row can be opened as a place.
func (b *Browser) CanOpen() bool {
	row, ok := b.Selected()
	return ok && (row.CanOpen() || b.Scan != nil) && row.In != value.KindString && row.In != value.KindBytes
}

// Enter follows the first link of the selected row, or else opens its value. It shows a match in its depot.
func Enter(ctx context.Context, r *Reader, b *Browser) {
	if b.Links == nil {
		FindLinks(ctx, r, b)
	}
	if row, ok := b.Selected(); ok && b.Scan != nil {
		b.push(ctx, r, Place{Object: row.Place.Object, Task: row.Task}, keyAt(row.Position()))
	} else if len(b.Links) > 0 {
		to := b.Links[0]
		b.push(ctx, r, Place{Object: to.Object, Task: NoTask}, keyAt(Position{AtKey, to.Keys[0], to.Task}))
	} else if b.CanOpen() {
		row, at := b.Rows[b.Cursor], Position{}
		if shown, _ := pageOf(row.Value, row.Element); row.Omitted != 0 {
			at = shown.Elements[len(shown.Elements)-1].Position()
		}
		b.push(ctx, r, row.Place, selection{at: at})
	} else if len(b.Unasked) > 0 {
		b.Note = "cannot tell whether this value is a key of a PState (" + b.Unasked.String() + ")"
	}
}

// returnTo replaces b with one of its ancestors, at the height that a place has in the pane.
func (b *Browser) returnTo(ancestor Browser) {
	ancestor.Height = b.placeHeight()
	*b = ancestor
}

// Back stops a running scan, or else returns to the parent. Without one, it closes the place.
func Back(ctx context.Context, r *Reader, b *Browser) {
	if state := b.ScanState(); state == Scanning || state == ScanWaiting {
		b.isStopped = true
		return
	}
	if b.Parent == nil {
		*b = Browser{Height: b.Height}
		return
	}
	b.returnTo(*b.Parent)
	b.read(ctx, r)
}

// Find goes to a key of the open collection, or else of the PState's top level. An equal key precedes a prefix.
func Find(q Query) Action {
	return func(ctx context.Context, r *Reader, b *Browser) {
		if b.Scan != nil {
			b.leaveMatches(r)
			b.read(ctx, r)
		}
		p, note := b.Place, ""
		m, err := r.Find(ctx, p, q)
		lacksKey := m.IsPrefix || err != nil && !errors.Is(err, errUnsure)
		if o, _ := r.Object(p.Object); lacksKey && o.Keyed && p.Task != NoTask {
			top := Place{Object: p.Object, Task: NoTask}
			if outer, failed := r.Find(ctx, top, q); failed == nil && (err != nil || !outer.IsPrefix) {
				p, m, err, note = top, outer, nil, "this is a top-level key, outside the value that was open"
			} else if err != nil && errors.Is(failed, errUnsure) {
				err = failed
			}
		}
		if m.Edge == AtKey {
			replaces := b.isResult && p.Task == b.Place.Task
			b.push(ctx, r, p, m.selection(err))
			b.isResult = true
			if replaces {
				b.Parent = b.Parent.Parent
			}
		}
		if m.IsPrefix && note == "" {
			note = prefixNote(q)
		}
		b.Note = note
		if err != nil {
			b.fail(err, p, q, Find(q))
		}
	}
}

func prefixNote(q Query) string { return "this key only starts with " + q.String() }

// Open replaces what is open with a depot partition at its end, or with a PState, and goes to the value under some
// keys. If task is not NoTask, the first key is looked for there first.
func Open(object string, task int, keys ...Query) Action {
	return func(ctx context.Context, r *Reader, b *Browser) {
		o, _ := r.Object(object)
		p, s, note := Place{Object: object, Task: task}, selection{}, ""
		if o.IsDepot {
			s.at.Edge, p.Task = End, min(task, o.Partitions-1)
		} else if o.Keyed || len(keys) == 0 {
			p.Task = NoTask
		} else if o.Partitions == 1 {
			p.Task = 0
		}
		var err error
		in, i := p, 0
		for ; i < len(keys); i++ {
			first := in
			if i == 0 && task != NoTask {
				first.Task = task
			}
			var m Match
			if m, err = r.Find(ctx, first, keys[i]); err != nil && first.Task != in.Task {
				m, err = r.Find(ctx, in, keys[i])
			}
			if err == nil || m.Edge == AtKey && !keys[i].Exact {
				p, s = in, m.selection(err)
			}
			if err != nil {
				break
			}
			in = in.Of(Element{Key: m.Key, Task: m.Task})
			if m.IsPrefix {
				note = prefixNote(keys[i])
			}
		}
		*b = Browser{Height: b.placeHeight()}
		b.push(ctx, r, p, s)
		b.Note = note
		if err != nil && b.Err == nil {
			b.fail(err, in, keys[i], Open(object, task, keys...))
		}
	}
}

// OpenRouted is Open on the task to which a client sends a partitioning key.
func OpenRouted(object string, pkey Query, keys ...Query) Action {
	return func(ctx context.Context, r *Reader, b *Browser) {
		o, err := r.Object(object)
		if err != nil {
			return // the select has reported it
		}
		task := NoTask
		if meanings, _ := pkey.meanings(nil); len(meanings) > 0 {
			task = r.Home(ctx, o, meanings[0], NoTask)
		}
		Open(object, task, keys...)(ctx, r, b)
	}
}

// Next opens the next depot on the same task, or the next PState at the top-level key that the user has chosen.
func Next(ctx context.Context, r *Reader, b *Browser) {
	b.leaveMatches(r)
	own, _ := r.Object(b.Place.Object)
	all := lists.Filter(r.Objects, func(o Object) bool {
		return o.IsDepot == own.IsDepot && (!o.IsDepot || b.Place.Task < o.Partitions)
	})
	if len(all) == 0 {
		return
	}
	next := all[(slices.IndexFunc(all, func(o Object) bool { return o.Name == own.Name })+1)%len(all)]
	key, isChosen := b.chosenKey(own)
	switch {
	case b.lookup.state == unsure && own.Keyed && len(b.lookup.in.Keys) == 0:
		Open(next.Name, NoTask, b.lookup.query)(ctx, r, b)
	case !isChosen:
		Open(next.Name, b.Place.Task)(ctx, r, b)
	case next.MayHaveKey(key):
		parent := b.Parent
		b.push(ctx, r, Place{Object: next.Name, Task: NoTask}, keyAt(Position{AtKey, key, r.Home(ctx, next, key, 0)}))
		b.Parent = parent
	default:
		Open(next.Name, NoTask)(ctx, r, b)
		b.lookup = lookup{state: carried, key: key}
		if b.Err == nil {
			b.Note = fmt.Sprintf("the schema of %s does not allow the key %s", next.Name, Exactly(key))
		}
	}
}

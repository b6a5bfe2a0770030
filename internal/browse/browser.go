package browse

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// A Browser is an open place with a selected row. A copy can be changed while the original is in use.
type Browser struct {
	Place Place
	// Height is the number of rows that the user sees, and Line is the index of the selected one among them.
	Height, Line int
	// Page has the elements around the selection. It keeps the earlier elements of the tasks in Missing, which are stale.
	Page    Page
	Missing Missing
	Rows    []Row
	Cursor  int
	// Links has the entries that the selected row refers to.
	Links []Place
	// Unasked has the tasks that could not be searched for links.
	Unasked Missing
	ReadAt  time.Time
	// Err is the reason why the place cannot be read, and Note the outcome of a search, or "".
	Err  error
	Note string
	// Parent is what Back returns to, or nil.
	Parent *Browser

	at     Position // of the selected element
	found  Position // of the expanded element, if its Edge is AtKey
	isRead bool
	before Page // the page before the latest change
	// retry repeats the search that has failed, or is nil.
	retry Action
	// wasAbsent is set if every task has answered that search. isResult is set if a search has opened the place.
	wasAbsent, isResult bool
}

// An Action changes a Browser.
type Action func(ctx context.Context, r *Reader, b *Browser)

// Selected returns the selected row, if there are any.
func (b *Browser) Selected() (Row, bool) {
	if b.Cursor < len(b.Rows) {
		return b.Rows[b.Cursor], true
	}
	return Row{}, false
}

// Refresh reads the open place again, and repeats a search that has failed.
func Refresh(ctx context.Context, r *Reader, b *Browser) {
	if b.retry != nil {
		next := *b
		b.retry(ctx, r, &next)
		if i, found := next.Page.search(next.at); next.retry == nil && found && b.wasAbsent {
			next.before.Elements = slices.Delete(slices.Clone(next.Page.Elements), i, i+1)
		}
		b.Note, b.wasAbsent = next.Note, next.wasAbsent
		if next.retry == nil {
			*b = next
		}
	}
	b.read(ctx, r)
	FindLinks(ctx, r, b)
}

// fail records that a search has failed.
func (b *Browser) fail(err error, retry Action) {
	b.Note, b.retry, b.wasAbsent = err.Error(), retry, !errors.Is(err, errUnsure)
}

// IsStale reports whether a row remains from an earlier read.
func (b *Browser) IsStale(row Row) bool {
	return b.Missing[row.Task] != nil && row.anchor.Compare(b.Page.alone) != 0
}

// Unmark makes the next read of each open place mark no changes.
func (b *Browser) Unmark() {
	b.isRead, b.wasAbsent = false, false
	if b.Parent != nil {
		b.Parent = new(*b.Parent)
		b.Parent.Unmark()
	}
}

func (b *Browser) read(ctx context.Context, r *Reader) {
	n := b.Height + 1
	page, err := r.Page(ctx, b.Place, b.at, n, n)
	if o, _ := r.Object(b.Place.Object); !page.Exists && len(page.Missing) == 0 && o.Keyed && len(b.Place.Keys) > 0 {
		// A replay or a new launch may have stored the entry on another task.
		m, lost := r.Find(ctx, Place{Object: o.Name, Task: NoTask}, Exactly(b.Place.Keys[0]))
		if lost == nil && m.Task != b.Place.Task {
			b.Place.Task, b.isRead = m.Task, false
			page, err = r.Page(ctx, b.Place, b.at, n, n)
		}
	}
	b.Err, b.Missing, b.ReadAt, b.Page.alone = err, page.Missing, time.Now(), page.alone
	if !page.Exists && len(page.Missing) > 0 {
		return
	}
	page.Elements = slices.Concat(page.Elements, lists.Filter(b.Page.Elements, func(e Element) bool {
		return page.Missing[e.Task] != nil && page.covers(e) && e.Position().Compare(page.alone) != 0
	}))
	page.sort()
	if len(page.Missing) > 0 && b.isRead {
		page.lastWhole = b.Page.lastWhole
		if len(b.Page.Missing) == 0 {
			page.lastWhole = new(b.Page)
		}
	}
	if !b.isRead || err != nil {
		b.before = page
	} else if slices.ContainsFunc(compare(b.Page, page), func(r Row) bool { return r.Change != Unchanged }) {
		b.before = b.Page
		if i, _ := page.search(Position{Edge: AtKey, Key: b.at.Key}); b.at.Edge == AtKey && i < len(page.Elements) {
			if _, stays := page.search(b.at); !stays && value.Equal(page.Elements[i].Key, b.at.Key) {
				b.at.Task = page.Elements[i].Task // the selected entry has moved
			}
		}
	}
	b.Page, b.isRead = page, err == nil
	b.layOut()
}

// maxFields is the size up to which the collections within an open map are all expanded.
const maxFields = 8

// layOut derives the rows from the page, and finds the selection among them.
func (b *Browser) layOut() {
	old, _ := b.Selected()
	isSmall := len(b.Place.Keys) > 0 && b.Page.Kind != value.KindList && 0 <= b.Page.Size && b.Page.Size <= maxFields
	b.Rows = nil
	for _, row := range compare(b.before, b.Page) {
		row.Place, row.anchor = b.Place.Of(row.Element), row.Position()
		isFound := b.found.Edge == AtKey && value.Equal(b.found.Key, row.Key)
		if isFound || isSmall && value.KindOf(value.Unmarked(row.Value)) != value.KindRecord {
			b.Rows = expand(b.Rows, row)
		} else {
			b.Rows = append(b.Rows, row)
		}
	}
	for _, selects := range []func(Row) bool{
		func(r Row) bool {
			return r.anchor.Compare(b.at) == 0 && r.Depth == old.Depth &&
				slices.EqualFunc(r.Place.Keys, old.Place.Keys, value.Equal)
		},
		func(r Row) bool { return r.anchor.Compare(b.at) == 0 },
		func(r Row) bool { return r.anchor.Compare(Position{Edge: b.at.Edge, Key: b.at.Key}) >= 0 },
	} {
		if b.Cursor = slices.IndexFunc(b.Rows, selects); b.Cursor >= 0 {
			return
		}
	}
	b.Cursor = max(0, len(b.Rows)-1)
}

// FindLinks sets Links. The element's value is tried before the key of a nested map.
func FindLinks(ctx context.Context, r *Reader, b *Browser) {
	b.Links, b.Unasked = nil, nil
	row, ok := b.Selected()
	if !ok || row.Omitted != 0 || row.In == value.KindString || row.In == value.KindBytes {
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

// Top returns the index of the first of h visible rows.
func (b *Browser) Top(h int) int { return max(0, min(b.Cursor-min(b.Line, h-1), len(b.Rows)-h)) }

// Move moves the selection by d rows, but by at most one screen. It reads only when it runs out of rows.
func Move(d int) Action {
	return func(ctx context.Context, r *Reader, b *Browser) {
		b.Note, b.retry, b.Links = "", nil, nil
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
		b.Cursor = max(0, min(b.Cursor+d, len(b.Rows)-1))
		b.at = b.Rows[b.Cursor].anchor
		if top := b.Cursor - b.Line; lacks(top, top+b.Height-1) {
			b.read(ctx, r)
		}
	}
}

// Jump selects the first or the last element. At the end of a depot, the selection follows new records.
func Jump(to Edge) Action {
	return func(ctx context.Context, r *Reader, b *Browser) {
		b.Note, b.retry, b.Links, b.at = "", nil, nil, Position{Edge: to}
		b.read(ctx, r)
		if o, _ := r.Object(b.Place.Object); !o.IsDepot && len(b.Rows) > 0 {
			b.at = b.Rows[b.Cursor].anchor
		}
	}
}

// push opens a place. If at is the position of an element, that is expanded.
func (b *Browser) push(ctx context.Context, r *Reader, p Place, at Position) {
	parent := *b
	parent.Note, parent.retry = "", nil
	*b = Browser{Place: p, Height: b.Height, Parent: &parent, at: at, found: at}
	if parent.Place.Object == "" {
		b.Parent = nil
	}
	b.read(ctx, r)
}

// CanOpen reports whether the selected row can be opened as a place.
func (b *Browser) CanOpen() bool {
	row, ok := b.Selected()
	return ok && row.CanOpen() && row.In != value.KindString && row.In != value.KindBytes
}

// Enter follows the first link of the selected row, or else opens its value.
func Enter(ctx context.Context, r *Reader, b *Browser) {
	if b.Links == nil {
		FindLinks(ctx, r, b)
	}
	if len(b.Links) > 0 {
		to := b.Links[0]
		b.push(ctx, r, Place{Object: to.Object, Task: NoTask}, Position{AtKey, to.Keys[0], to.Task})
	} else if b.CanOpen() {
		row, at := b.Rows[b.Cursor], Position{}
		if shown, _ := pageOf(row.Value, row.Element); row.Omitted != 0 {
			at = shown.Elements[len(shown.Elements)-1].Position()
		}
		b.push(ctx, r, row.Place, at)
	} else if len(b.Unasked) > 0 {
		b.Note = "cannot tell whether this value is a key of a PState (" + b.Unasked.String() + ")"
	}
}

// Back returns to the parent. Without one, it closes the place.
func Back(ctx context.Context, r *Reader, b *Browser) {
	height := b.Height
	if b.Parent == nil {
		*b = Browser{Height: height}
		return
	}
	*b = *b.Parent
	b.Height = height
	b.read(ctx, r)
}

// Find goes to a key of the open collection, or else of the PState's top level. An equal key precedes a prefix.
func Find(q Query) Action {
	return func(ctx context.Context, r *Reader, b *Browser) {
		p, note := b.Place, ""
		m, err := r.Find(ctx, p, q)
		if o, _ := r.Object(p.Object); (err != nil || m.IsPrefix) && o.Keyed && p.Task != NoTask {
			top := Place{Object: p.Object, Task: NoTask}
			if outer, failed := r.Find(ctx, top, q); failed == nil && (err != nil || !outer.IsPrefix) {
				p, m, err, note = top, outer, nil, "this is a top-level key, outside the value that was open"
			} else if err != nil && errors.Is(failed, errUnsure) {
				err = failed
			}
		}
		if m.Edge == AtKey {
			replaces := b.isResult && p.Task == b.Place.Task
			b.push(ctx, r, p, m.Position)
			b.isResult = true
			if replaces {
				b.Parent = b.Parent.Parent
			}
		}
		if m.IsPrefix && note == "" {
			note = "this key only starts with " + q.String()
		}
		b.Note = note
		if err != nil {
			b.fail(err, Find(q))
		}
	}
}

// Open replaces what is open with a depot partition at its end, or with a PState, and goes to the value under some
// keys. If task is not NoTask, the first key is looked for there first.
func Open(object string, task int, keys ...Query) Action {
	return func(ctx context.Context, r *Reader, b *Browser) {
		o, _ := r.Object(object)
		p, at := Place{Object: object, Task: task}, Position{}
		if o.IsDepot {
			at.Edge, p.Task = End, min(task, o.Partitions-1)
		} else if o.Keyed || len(keys) == 0 {
			p.Task = NoTask
		} else if o.Partitions == 1 {
			p.Task = 0
		}
		var err error
		for i, in := 0, p; i < len(keys) && err == nil; i++ {
			first := in
			if i == 0 && task != NoTask {
				first.Task = task
			}
			var m Match
			if m, err = r.Find(ctx, first, keys[i]); err != nil && first.Task != in.Task {
				m, err = r.Find(ctx, in, keys[i])
			}
			if err == nil {
				p, at, in = in, m.Position, in.Of(Element{Key: m.Key, Task: m.Task})
			}
		}
		*b = Browser{Height: b.Height}
		b.push(ctx, r, p, at)
		if err != nil && b.Err == nil {
			b.fail(err, Open(object, task, keys...))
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

// Next opens the next depot on the same task, or the next PState. It goes to the key that is open, if that PState has
// it too.
func Next(ctx context.Context, r *Reader, b *Browser) {
	own, _ := r.Object(b.Place.Object)
	all := lists.Filter(r.Objects, func(o Object) bool {
		return o.IsDepot == own.IsDepot && (!o.IsDepot || b.Place.Task < o.Partitions)
	})
	if len(all) == 0 {
		return
	}
	next := all[(slices.IndexFunc(all, func(o Object) bool { return o.Name == own.Name })+1)%len(all)]
	row, _ := b.Selected()
	if own.Keyed && len(row.Place.Keys) > 0 && (b.Place.Task != NoTask || b.found.Edge == AtKey) {
		top := Place{Object: next.Name, Task: NoTask}
		if m, err := r.Find(ctx, top, Exactly(row.Place.Keys[0])); err == nil {
			*b = Browser{Place: top, Height: b.Height, Parent: b.Parent, at: m.Position, found: m.Position}
			b.read(ctx, r)
			return
		}
	}
	Open(next.Name, b.Place.Task)(ctx, r, b)
}

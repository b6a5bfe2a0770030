package browse

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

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
	// Err is the reason why the place cannot be read, and Note the outcome of a lookup, or "".
	Err  error
	Note string
	// Parent is what Back returns to, or nil.
	Parent *Browser
	// Scan is set if the rows are the depot records that contain a key of the Parent. Page is then empty.
	Scan *Scan

	selection selection
	lookup    lookup
	// expanded is the position of the element that was looked up, if its Edge is AtKey.
	expanded Position
	// before is the page before the latest change. If it is nil, the next read marks no changes.
	before *Page
	// isResult is set if Find has opened the place, and isStopped if Back has stopped the scan.
	isResult, isStopped bool
}

// A lookup is a key that the user has asked for, but that is not selected.
type lookup struct {
	state lookupState
	// in, query and retry are set in the states absent and unsure, and key in the state carried.
	in    Place
	query Query
	retry Action
	key   any
}

type lookupState int

const (
	noLookup lookupState = iota
	absent               // every task has answered without the key
	unsure               // a task that may have the key has not answered
	carried              // the open PState cannot have the key, but Next takes it to the following one
)

func (l lookup) hasFailed() bool { return l.state == absent || l.state == unsure }

// fail records that a lookup has failed.
func (b *Browser) fail(err error, in Place, q Query, retry Action) {
	b.Note, b.lookup = err.Error(), lookup{state: absent, in: in, query: q, retry: retry}
	if errors.Is(err, errUnsure) {
		b.lookup.state = unsure
	}
}

func (b *Browser) clearLookup() { b.Note, b.lookup, b.Links = "", lookup{}, nil }

// retryLookup goes to the key if it can be found now. If it was absent before, it is marked as new.
func (b *Browser) retryLookup(ctx context.Context, r *Reader) {
	next := *b
	b.lookup.retry(ctx, r, &next)
	if next.lookup.state != noLookup {
		b.Note, b.lookup = next.Note, next.lookup
		return
	}
	if i, found := next.Page.search(next.selection.at); found && b.lookup.state == absent && b.before != nil {
		next.before = new(next.Page)
		next.before.Elements = slices.Delete(slices.Clone(next.Page.Elements), i, i+1)
	}
	*b = next
}

// IsStale reports whether a row remains from an earlier read.
func (b *Browser) IsStale(row Row) bool {
	return b.Missing[row.Task] != nil && row.anchor.Compare(b.Page.alone) != 0
}

// Unmark makes the next read of each open place mark no changes.
func (b *Browser) Unmark() {
	b.before = nil
	if b.Parent != nil {
		b.Parent = new(*b.Parent)
		b.Parent.Unmark()
	}
}

// read reads a screen of elements on each side of the selection.
func (b *Browser) read(ctx context.Context, r *Reader) { b.readAround(ctx, r, b.Height+1, b.Height+1) }

func (b *Browser) readAround(ctx context.Context, r *Reader, before, after int) {
	if b.Scan != nil {
		return
	}
	o, _ := r.Object(b.Place.Object)
	page, err := r.Page(ctx, b.Place, b.selection.at, before, after)
	if !page.Exists && len(page.Missing) == 0 && o.Keyed && len(b.Place.Keys) > 0 {
		// A replay or a new launch may have stored the entry on another task.
		m, lost := r.Find(ctx, Place{Object: o.Name, Task: NoTask}, Exactly(b.Place.Keys[0]))
		if lost == nil && m.Task != b.Place.Task {
			b.Place.Task, b.before = m.Task, nil
			page, err = r.Page(ctx, b.Place, b.selection.at, before, after)
		}
	}
	r.deepen(ctx, o, b.Place, &page, b.expanded)
	b.Err, b.Missing, b.ReadAt, b.Page.alone = err, page.Missing, time.Now(), page.alone
	if page.Exists || len(page.Missing) == 0 {
		b.update(page)
	}
	b.layOut()
	followsEnd := o.IsDepot && len(b.Place.Keys) == 0 && b.selection.at.Edge == End
	if b.selection.state == floating && len(b.Rows) > 0 && page.Exists && !followsEnd {
		if b.selection.at.Edge == Start {
			b.Line = b.Height - 1 // keys that appear before the first one must be visible
		}
		b.selectRow(b.Cursor, initial)
	}
	if err != nil {
		b.before = nil
	}
}

// update replaces the page, but keeps the elements of the tasks that have not answered.
func (b *Browser) update(page Page) {
	page.Elements = slices.Concat(page.Elements, lists.Filter(b.Page.Elements, func(e Element) bool {
		return page.Missing[e.Task] != nil && page.covers(e) && e.Position().Compare(page.alone) != 0
	}))
	page.sort()
	if len(page.Missing) > 0 && b.before != nil {
		page.lastWhole = b.Page.lastWhole
		if len(b.Page.Missing) == 0 {
			page.lastWhole = new(b.Page)
		}
	}
	if b.before == nil || b.Err != nil {
		b.before = &page
	} else if Differs(b.Page, page) {
		b.before = new(b.Page)
	}
	b.Page = page
}

// maxFields is the size up to which the collections within an open map are all expanded.
const maxFields = 8

// layOut derives the rows from the page, and finds the selection among them.
func (b *Browser) layOut() {
	isSmall := len(b.Place.Keys) > 0 && b.Page.Kind != value.KindList && 0 <= b.Page.Size && b.Page.Size <= maxFields
	b.Rows = nil
	for _, row := range Compare(*cmp.Or(b.before, &b.Page), b.Page) {
		row.Place, row.anchor = b.Place.Of(row.Element), row.Position()
		isFound := b.expanded.Edge == AtKey && value.Equal(b.expanded.Key, row.Key)
		if isFound || isSmall && value.KindOf(value.Unmarked(row.Value)) != value.KindRecord {
			b.Rows = expand(b.Rows, row)
		} else {
			b.Rows = append(b.Rows, row)
		}
	}
	b.findSelection()
}

// Top returns the index of the first of h visible rows.
func (b *Browser) Top(h int) int { return max(0, min(b.Cursor-min(b.Line, h-1), len(b.Rows)-h)) }

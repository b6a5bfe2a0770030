package valueview

import (
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// A write whose values have no room beside each other is drawn element by element: what was there
// before, and what is there now.

// long reports whether what was written has no room behind its name.
func (t *Tree) long(name string) bool {
	e := t.Write
	return !e.Removed && e.Container != journal.InSet && !t.fits(name, e.Old, e.New)
}

// fits reports whether two values have room behind a name.
func (t *Tree) fits(name string, old, now any) bool {
	_, oldFits := t.Keys.Printer().Whole(old, t.Width)
	_, nowFits := t.Keys.Printer().Whole(now, t.Width)
	return oldFits && nowFits && draw.Width(name+t.change(old, now)) <= t.Width-draw.Width(t.Gutter)
}

// change formats two values with an arrow between them.
func (t *Tree) change(old, now any) string {
	was, is := t.Keys.Printer().Pair(old, now, MaxFormatted)
	return was + draw.Muted.Render(" "+draw.ChangeGlyph+" ") + draw.WithStyle(draw.Changed, is)
}

// changed draws the parts of what was written below its head.
func (t *Tree) changed(head string, under stem) {
	old, now := t.Write.Old, t.Write.New
	switch {
	case value.Equal(old, now):
		t.headed(true, head, draw.Muted.Render("  written, unchanged"))
	case brief.SameKind(old, now) && !brief.IsEmpty(old) && !brief.IsEmpty(now):
		t.headed(true, head, draw.Changed.Render("  changed"))
		t.pairs(old, now, under)
	case brief.IsLeaf(now) || brief.IsEmpty(now):
		t.headed(true, head, "")
		t.below(old, now, under)
	default:
		was := draw.Muted.Render("  was ") + t.Keys.Compact(old, t.Width/3) +
			draw.Muted.Render(" "+draw.ChangeGlyph)
		t.headed(true, head, was)
		t.collection(now, nil, false, under)
	}
	t.WriteEnd = len(t.Rows) - 1
}

// headed draws the row above what is drawn in parts: there is room for what is said behind its name.
func (t *Tree) headed(lit bool, head, say string) {
	t.row(lit, draw.Truncate(head, t.Width-draw.Width(t.Gutter)-draw.Width(say))+say)
}

// below draws two values that have no room beside each other, the later below the one before.
func (t *Tree) below(old, now any, under stem) {
	room := t.Width - draw.Width(t.Gutter) - draw.Width(under.lines) - 2
	was, is := t.Keys.Printer().Pair(old, now, room)
	t.row(false, under.lines+"  "+was)
	newText := draw.WithStyle(draw.Changed, is)
	t.row(false, under.lines+draw.Muted.Render(draw.ChangeGlyph)+" "+newText)
}

// A pair is an element before and after a write, or stands for n unchanged elements.
type pair struct {
	old, now *element
	same     bool
	n        int
}

// pairs draws the elements of a collection as they were and are. What is the same is left out, except
// beside what is not.
func (t *Tree) pairs(old, now any, s stem) {
	labels := 0
	labeled := func(e *brief.Element) *element {
		if e == nil {
			return nil
		}
		shown := newElement(now, *e)
		shown.keys = t.Keys
		labels = max(labels, min(draw.Width(t.Keys.Abbreviate(shown.label)), MaxKeyWidth))
		return &shown
	}
	matches := brief.Align(old, now)
	nearChange := func(i int) bool {
		return !matches[max(0, i-1)].Equal || !matches[i].Equal || !matches[min(len(matches)-1, i+1)].Equal
	}
	var fs []pair
	for i := 0; i < len(matches); i++ {
		n := 0
		for i+n < len(matches) && !nearChange(i+n) {
			n++
		}
		if n < 2 {
			fs = append(fs, pair{old: labeled(matches[i].A), now: labeled(matches[i].B), same: matches[i].Equal})
		} else {
			fs, i = append(fs, pair{n: n}), i+n-1
		}
	}
	for i, f := range fs {
		at, under := s.row(i == len(fs)-1)
		if f.n > 0 {
			t.row(false, at+draw.Muted.Render("… "+strconv.Itoa(f.n)+" unchanged"))
			continue
		}
		t.pair(f, at, under, labels)
	}
}

// pair draws an element that was there, is there, or both.
func (t *Tree) pair(p pair, at string, under stem, labels int) {
	old, now := p.old, p.now
	if now != nil {
		t.path = append(t.path, now.key)
		defer func() { t.path = t.path[:len(t.path)-1] }()
	}
	switch {
	case p.same:
		t.row(false, draw.Truncate(at+now.line(labels), t.Width-draw.Width(t.Gutter)))
	case old == nil:
		t.alone(*now, at, under, labels, draw.Added.Render("  + new"))
	case now == nil:
		t.alone(*old, at, under, labels, draw.Removed.Render("  removed"))
	case t.fits(at+now.name(labels), old.v, now.v):
		t.row(false, at+now.name(labels)+t.change(old.v, now.v))
	case brief.SameKind(old.v, now.v) && draw.Width(under.lines) < t.Width/2:
		t.headed(false, at+now.head(), "")
		t.pairs(old.v, now.v, under)
	default:
		t.headed(false, at+now.head(), "")
		t.below(old.v, now.v, under)
	}
}

// alone draws an element that came or went, with the word for it.
func (t *Tree) alone(e element, at string, under stem, labels int, say string) {
	line := at + e.line(labels)
	if draw.Width(line+say) <= t.Width-draw.Width(t.Gutter) || e.bare || brief.IsLeaf(e.v) {
		t.headed(false, line, say)
		return
	}
	t.headed(false, at+e.head(), say)
	t.collection(e.v, nil, false, under)
}

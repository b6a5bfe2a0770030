package tui

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// outline shows values down to their last element, in rows that fold. Only what is unfolded is taken apart, and only
// what is seen is printed, so that it opens at once however much there is.
type outline struct {
	draw.Scroll
	tops   []branch
	keys   *keyColors
	rows   []branchRow
	cursor int
	w      int // that the rows are for
	stale  bool
	grew   bool    // the selected row was unfolded just now
	calm   bool    // nothing is unfolded by itself
	began  bool    // what has room at first was unfolded
	on     *branch // the one that the cursor is on, where it has no row yet

	search *search // nil without a word that is looked for
}

// branchRow is a row of an outline.
type branchRow struct {
	*branch
	depth int
}

// unfolded is up to how many rows are unfolded at first.
const unfolded = 300

// lay makes the rows for w cells.
func (o *outline) lay(w int) {
	if w == o.w && !o.stale {
		return
	}
	if o.cursor < len(o.rows) {
		o.on = o.rows[o.cursor].branch
	}
	if o.w != 0 && w != o.w {
		forgetLines(o.tops)
	}
	o.w, o.stale = w, false
	if !o.began && !o.calm {
		o.unfoldSome()
	}
	o.rows = o.rows[:0]
	o.add(o.tops, 0)
	o.cursor = max(0, min(o.cursor, len(o.rows)-1))
	for i, r := range o.rows {
		if r.branch == o.on {
			o.cursor = i
		}
	}
	if !o.began {
		o.began = true
		o.Top = o.cursor - 2 // what is selected comes first, and not last
	}
}

// reach selects what a path of keys leads to from one of the tops, and unfolds all that is on the way.
func (o *outline) reach(top int, path []any) {
	b := &o.tops[top]
	for _, key := range path {
		b.unfold(0)
		i := slices.IndexFunc(b.subs, func(sub branch) bool { return sub.is(key) })
		if i < 0 {
			break
		}
		b.open = true
		b = &b.subs[i]
	}
	b.open, o.on = b.size() > 0, b
}

func (o *outline) add(bs []branch, depth int) {
	for i := range bs {
		b := &bs[i]
		if b.headless() {
			b.unfold(room(o.w, depth))
			o.add(b.subs, depth)
			continue
		}
		o.rows = append(o.rows, branchRow{b, depth})
		if b.open {
			b.unfold(room(o.w, depth+1))
			o.add(b.subs, depth+1)
		}
	}
}

// unfoldSome unfolds what has no room in its row, from the top on, while there are few rows. What is open already was
// asked for, and comes first.
func (o *outline) unfoldSome() {
	var next, later []branchRow
	for i := range o.tops[:min(len(o.tops), unfolded)] {
		if b := &o.tops[i]; b.open {
			next = append(next, branchRow{b, 0})
		} else {
			later = append(later, branchRow{b, 0})
		}
	}
	next = append(next, later...)
	for left := unfolded - len(o.tops); len(next) > 0 && left > 0; next = next[1:] {
		r := next[0]
		if r.headless() || r.textual() || !r.open && (r.fits(o.w, r.depth) || r.size() > left) {
			continue
		}
		r.open = true
		r.unfold(room(o.w, r.depth+1))
		left -= len(r.subs)
		for i := range r.subs[:min(len(r.subs), unfolded)] {
			next = append(next, branchRow{&r.subs[i], r.depth + 1})
		}
	}
}

// move selects the row, or what was found, d further on.
func (o *outline) move(d int) {
	if s := o.search; s != nil {
		s.cursor = max(0, min(s.cursor+d, len(s.found)-1))
		return
	}
	o.cursor = max(0, min(o.cursor+d, len(o.rows)-1))
}

// selected is the row of the cursor, or what was found; nil without any.
func (o *outline) selected() *branch {
	if s := o.search; s != nil {
		if s.cursor >= len(s.found) {
			return nil
		}
		way := o.along(s.found[s.cursor])
		return way[len(way)-1]
	}
	if o.cursor >= len(o.rows) {
		return nil
	}
	return o.rows[o.cursor].branch
}

// folds reports whether the selected row can be folded, or unfolded.
func (o *outline) folds() bool {
	if o.search != nil || o.cursor >= len(o.rows) {
		return false
	}
	r := o.rows[o.cursor]
	return r.open || r.size() > 0 || r.textual() && !r.fits(o.w, r.depth)
}

// fold folds or unfolds the selected row.
func (o *outline) fold(open bool) {
	if o.folds() {
		o.rows[o.cursor].open, o.stale = open, true
		o.grew, o.Followed = open, [2]int{}
	}
}

// up folds the selected row, or goes to the one that it is in.
func (o *outline) up() {
	if o.search != nil || o.cursor >= len(o.rows) {
		return
	}
	if r := o.rows[o.cursor]; r.open {
		o.fold(false)
		return
	}
	for i := o.cursor - 1; i >= 0; i-- {
		if o.rows[i].depth < o.rows[o.cursor].depth {
			o.cursor = i
			return
		}
	}
}

// enter goes to what was found, or folds and unfolds.
func (o *outline) enter() {
	s := o.search
	if s == nil {
		o.fold(o.cursor < len(o.rows) && !o.rows[o.cursor].open)
		return
	}
	if s.cursor < len(s.found) {
		way := o.along(s.found[s.cursor])
		o.search = nil
		o.reveal(way)
		o.turnTo(s.word)
	}
}

// along are the branches on a way down, which is given by their places.
func (o *outline) along(way []int32) []*branch {
	var out []*branch
	bs := o.tops
	for depth, i := range way {
		b := &bs[i]
		out = append(out, b)
		if depth < len(way)-1 {
			b.unfold(room(o.w, depth+1))
			bs = b.subs
		}
	}
	return out
}

// reveal unfolds all branches on a way, and selects the last.
func (o *outline) reveal(way []*branch) {
	for _, b := range way[:len(way)-1] {
		b.open = !b.headless()
	}
	o.stale = true
	o.lay(o.w)
	for i, r := range o.rows {
		if r.branch == way[len(way)-1] {
			o.cursor = i
		}
	}
}

// turnTo goes on to the line of a long text that has a word in it.
func (o *outline) turnTo(word string) {
	if o.cursor >= len(o.rows) || !o.rows[o.cursor].textual() || !o.folds() {
		return
	}
	o.fold(true)
	o.lay(o.w)
	for i := range o.rows[o.cursor].subs {
		if holds(string(o.rows[o.cursor].subs[i].key.(caption)), word) {
			o.cursor += i + 1
			return
		}
	}
}

// Render draws the rows that are seen.
func (o *outline) Render(w, h int) []string {
	o.lay(w)
	total, cursor := len(o.rows), o.cursor
	if o.search != nil {
		total, cursor = len(o.search.found), o.search.cursor
	}
	if now := [2]int{cursor + 1, h}; now != o.Followed {
		o.Followed = now
		if o.search == nil && o.grew {
			o.Reveal(o.end(cursor)-1, h) // what was unfolded just now is seen, too
		}
		o.grew = false
		o.Reveal(cursor, h)
	}
	o.Clamp(total, h)
	var out []string
	for i := o.Top; i < min(o.Top+h, total); i++ {
		mark := "  "
		if i == cursor {
			mark = draw.Current.Render(draw.HereGlyph) + " "
		}
		if o.search != nil {
			out = append(out, mark+o.foundRow(i, w-2))
		} else {
			out = append(out, mark+o.rows[i].line(w, o.keys))
		}
	}
	return out
}

// end is the row behind all that is below another one.
func (o *outline) end(row int) int {
	for i := row + 1; i < len(o.rows); i++ {
		if o.rows[i].depth <= o.rows[row].depth {
			return i
		}
	}
	return len(o.rows)
}

// line is a row without the mark of the cursor.
func (r branchRow) line(w int, keys *keyColors) string {
	lead, cells := draw.Spaces(2*r.depth), room(w, r.depth)
	text := r.label(keys)
	size, grouped := r.size(), r.titled()
	switch {
	case grouped && r.v == nil:
		return lead + "  " + draw.Truncate(text, cells)
	case r.open && r.textual():
		return lead + draw.Key.Render("- ") + text + draw.Muted.Render(plural.Count(utf8.RuneCountInString(r.text()),
			"character"))
	case r.open && grouped:
		return lead + draw.Key.Render("- ") + draw.Truncate(text, cells)
	case r.open:
		return lead + draw.Key.Render("- ") + draw.Truncate(text+draw.Muted.Render(kindOf(r.v)+plural.Count(size, "element")), cells)
	case grouped:
		if k, ok := r.key.(Summarizer); ok {
			text += k.Summary()
		}
		if size == 0 {
			return lead + "  " + draw.Truncate(text, cells)
		}
		return lead + draw.Key.Render("+ ") + draw.Truncate(text, cells)
	}
	name, _ := r.key.(field)
	text += keys.named(string(name), r.v)
	if draw.Width(text) <= cells {
		return lead + "  " + text
	}
	if size == 0 {
		return lead + draw.Key.Render("+ ") + draw.Truncate(text, cells)
	}
	return lead + draw.Key.Render("+ ") + draw.Justify(text, draw.Muted.Render(" "+plural.Count(size, "element")), cells)
}

// kindOf is what a record calls itself, before what is told of it.
func kindOf(v any) string {
	if r, ok := v.(*value.Record); ok {
		return draw.Sanitize(r.TypeName()) + ", "
	}
	return ""
}

// room is how many cells a row has behind its marks.
func room(w, depth int) int { return max(10, w-4-2*depth) }

// broken breaks a text into lines of at most w cells, at spaces where there are any. It is for long texts: what it
// costs grows with the text and no faster.
func broken(s string, w int) []string {
	var out []string
	for _, l := range strings.Split(s, "\n") {
		for {
			n := lineEnd(l, w)
			out = append(out, l[:n])
			if l = l[n:]; l == "" {
				break
			}
		}
	}
	return out
}

// lineEnd is how many bytes at the beginning of a text have room in w cells.
func lineEnd(s string, w int) int {
	n := 0
	for n < len(s) && n <= w && s[n] < utf8.RuneSelf {
		n++
	}
	if n < len(s) && n <= w { // other letters, which may take no cell, or two
		part := s[:min(len(s), 8*w)]
		for len(part) < len(s) && !utf8.RuneStart(s[len(part)]) {
			part = part[:len(part)-1]
		}
		_, one := utf8.DecodeRuneInString(s)
		n = max(one, len(ansi.Truncate(part, w, "")))
	}
	if n = min(n, len(s)); n == len(s) && draw.Width(s) <= w {
		return n
	}
	if s[:n] != "" && s[n-1] < utf8.RuneSelf && n > w {
		n = w
	}
	if at := strings.LastIndexByte(s[:n], ' '); at > n/2 {
		return at + 1
	}
	return n
}

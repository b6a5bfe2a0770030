package valueview

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Outline is an interactive view of values, with rows that expand and collapse. It visits only expanded branches and
// formats only visible rows, so it opens quickly for values of any size.
type Outline struct {
	draw.Scroll
	// Roots are the top-level branches.
	Roots []Branch
	// Keys assigns a colour to each partitioning key. It may be nil.
	Keys *KeyColors
	// Rows are the rows laid out by the last Render, including those that are scrolled out of view.
	Rows []branchRow
	// Cursor is the index of the selected row.
	Cursor       int
	w            int // the width that Rows was laid out for
	stale        bool
	justExpanded bool // set if the selected row was just expanded
	// Collapsed disables the automatic expansion of branches on the first Render.
	Collapsed   bool
	initialized bool    // the initial expansion has been done
	toSelect    *Branch // the branch to select once the rows have been laid out

	// Search is the active search, or nil. During a search, the outline lists the matches.
	Search *Search
}

// branchRow is a row of an outline.
type branchRow struct {
	*Branch
	depth int
}

// initialRows limits automatic expansion. A newly opened outline expands branches until it has this many rows.
const initialRows = 300

// layout computes the rows for a width of w cells.
func (o *Outline) layout(w int) {
	if w == o.w && !o.stale {
		return
	}
	if o.Cursor < len(o.Rows) {
		o.toSelect = o.Rows[o.Cursor].Branch
	}
	if o.w != 0 && w != o.w {
		clearWrappedText(o.Roots)
	}
	o.w, o.stale = w, false
	if !o.initialized && !o.Collapsed {
		o.autoExpand()
	}
	o.Rows = o.Rows[:0]
	o.add(o.Roots, 0)
	o.Cursor = max(0, min(o.Cursor, len(o.Rows)-1))
	for i, r := range o.Rows {
		if r.Branch == o.toSelect {
			o.Cursor = i
		}
	}
	if !o.initialized {
		o.initialized = true
		o.Top = o.Cursor - 2 // show the selection near the top
	}
}

// SelectPath selects the branch reached from Roots[top] by a path of keys, and expands the branches along the path.
func (o *Outline) SelectPath(top int, path []any) {
	b := &o.Roots[top]
	for _, key := range path {
		b.loadChildren(0)
		i := slices.IndexFunc(b.subs, func(sub Branch) bool { return sub.hasKey(key) })
		if i < 0 {
			break
		}
		b.Expanded = true
		b = &b.subs[i]
	}
	b.Expanded, o.toSelect = b.size() > 0, b
}

func (o *Outline) add(bs []Branch, depth int) {
	for i := range bs {
		b := &bs[i]
		if b.isLines() {
			b.loadChildren(contentWidth(o.w, depth))
			o.add(b.subs, depth)
			continue
		}
		o.Rows = append(o.Rows, branchRow{b, depth})
		if b.Expanded {
			b.loadChildren(contentWidth(o.w, depth+1))
			o.add(b.subs, depth+1)
		}
	}
}

// autoExpand expands the branches that are too long for one row. It works breadth-first, starting with the roots that
// are already expanded. It stops when the outline has initialRows rows.
func (o *Outline) autoExpand() {
	var next, later []branchRow
	for i := range o.Roots[:min(len(o.Roots), initialRows)] {
		if b := &o.Roots[i]; b.Expanded {
			next = append(next, branchRow{b, 0})
		} else {
			later = append(later, branchRow{b, 0})
		}
	}
	next = append(next, later...)
	for left := initialRows - len(o.Roots); len(next) > 0 && left > 0; next = next[1:] {
		r := next[0]
		if r.isLines() || r.isText() || !r.Expanded && (r.fits(o.w, r.depth) || r.size() > left) {
			continue
		}
		r.Expanded = true
		r.loadChildren(contentWidth(o.w, r.depth+1))
		left -= len(r.subs)
		for i := range r.subs[:min(len(r.subs), initialRows)] {
			next = append(next, branchRow{&r.subs[i], r.depth + 1})
		}
	}
}

// Move moves the cursor down by d rows, or up if d is negative. During a search, it moves through the matches instead.
func (o *Outline) Move(d int) {
	if s := o.Search; s != nil {
		s.cursor = max(0, min(s.cursor+d, len(s.found)-1))
		return
	}
	o.Cursor = max(0, min(o.Cursor+d, len(o.Rows)-1))
}

// Selected returns the branch of the selected row. During a search, it returns the branch of the selected search result
// instead. It returns nil if nothing is selected.
func (o *Outline) Selected() *Branch {
	if s := o.Search; s != nil {
		if s.cursor >= len(s.found) {
			return nil
		}
		path := o.branchesOnPath(s.found[s.cursor])
		return path[len(path)-1]
	}
	if o.Cursor >= len(o.Rows) {
		return nil
	}
	return o.Rows[o.Cursor].Branch
}

// CanExpand reports whether the selected row can be expanded or collapsed.
func (o *Outline) CanExpand() bool {
	if o.Search != nil || o.Cursor >= len(o.Rows) {
		return false
	}
	r := o.Rows[o.Cursor]
	return r.Expanded || r.size() > 0 || r.isText() && !r.fits(o.w, r.depth)
}

// SetExpanded expands or collapses the selected row.
func (o *Outline) SetExpanded(open bool) {
	if o.CanExpand() {
		o.Rows[o.Cursor].Expanded, o.stale = open, true
		o.justExpanded, o.Followed = open, [2]int{}
	}
}

// CollapseOrParent collapses the selected row if it is expanded, and otherwise selects its parent.
func (o *Outline) CollapseOrParent() {
	if o.Search != nil || o.Cursor >= len(o.Rows) {
		return
	}
	if r := o.Rows[o.Cursor]; r.Expanded {
		o.SetExpanded(false)
		return
	}
	for i := o.Cursor - 1; i >= 0; i-- {
		if o.Rows[i].depth < o.Rows[o.Cursor].depth {
			o.Cursor = i
			return
		}
	}
}

// Activate expands or collapses the selected row. During a search, it ends the search and goes to the selected match.
func (o *Outline) Activate() {
	s := o.Search
	if s == nil {
		o.SetExpanded(o.Cursor < len(o.Rows) && !o.Rows[o.Cursor].Expanded)
		return
	}
	if s.cursor < len(s.found) {
		path := o.branchesOnPath(s.found[s.cursor])
		o.Search = nil
		o.reveal(path)
		o.selectLineWith(s.Word)
	}
}

// branchesOnPath returns the branches along a path of indexes. For example, the path [2, 0] gives o.Roots[2] and its
// first child.
func (o *Outline) branchesOnPath(path []int32) []*Branch {
	var out []*Branch
	bs := o.Roots
	for depth, i := range path {
		b := &bs[i]
		out = append(out, b)
		if depth < len(path)-1 {
			b.loadChildren(contentWidth(o.w, depth+1))
			bs = b.subs
		}
	}
	return out
}

// reveal selects the last branch in path, and expands its ancestors to make it visible.
func (o *Outline) reveal(path []*Branch) {
	for _, b := range path[:len(path)-1] {
		b.Expanded = !b.isLines()
	}
	o.stale = true
	o.layout(o.w)
	for i, r := range o.Rows {
		if r.Branch == path[len(path)-1] {
			o.Cursor = i
		}
	}
}

// selectLineWith expands the selected row's long string into lines, and selects the first line that contains word. It
// does nothing if the row is not a long string.
func (o *Outline) selectLineWith(word string) {
	if o.Cursor >= len(o.Rows) || !o.Rows[o.Cursor].isText() || !o.CanExpand() {
		return
	}
	o.SetExpanded(true)
	o.layout(o.w)
	for i := range o.Rows[o.Cursor].subs {
		if containsFold(string(o.Rows[o.Cursor].subs[i].Key.(Caption)), word) {
			o.Cursor += i + 1
			return
		}
	}
}

// Render returns the visible rows for a view of w by h cells.
func (o *Outline) Render(w, h int) []string {
	o.layout(w)
	total, cursor := len(o.Rows), o.Cursor
	if o.Search != nil {
		total, cursor = len(o.Search.found), o.Search.cursor
	}
	if now := [2]int{cursor + 1, h}; now != o.Followed {
		o.Followed = now
		if o.Search == nil && o.justExpanded {
			o.Reveal(o.subtreeEnd(cursor)-1, h) // also show the rows that were just expanded
		}
		o.justExpanded = false
		o.Reveal(cursor, h)
	}
	o.Clamp(total, h)
	var out []string
	for i := o.Top; i < min(o.Top+h, total); i++ {
		mark := "  "
		if i == cursor {
			mark = draw.Current.Render(draw.HereGlyph) + " "
		}
		if o.Search != nil {
			out = append(out, mark+o.matchRow(i, w-2))
		} else {
			out = append(out, mark+o.Rows[i].line(w, o.Keys))
		}
	}
	return out
}

// subtreeEnd returns the index of the first row after a row's descendants.
func (o *Outline) subtreeEnd(row int) int {
	for i := row + 1; i < len(o.Rows); i++ {
		if o.Rows[i].depth <= o.Rows[row].depth {
			return i
		}
	}
	return len(o.Rows)
}

// line draws a row, except for the selection marker.
func (r branchRow) line(w int, keys *KeyColors) string {
	lead, cells := draw.Spaces(2*r.depth), contentWidth(w, r.depth)
	text := r.label(keys)
	size, grouped := r.size(), r.LabelOnly()
	switch {
	case grouped && r.Value == nil:
		return lead + "  " + draw.Truncate(text, cells)
	case r.Expanded && r.isText():
		return lead + draw.Key.Render("- ") + text + draw.Muted.Render(plural.Count(utf8.RuneCountInString(r.text()),
			"character"))
	case r.Expanded && grouped:
		return lead + draw.Key.Render("- ") + draw.Truncate(text, cells)
	case r.Expanded:
		summary := draw.Muted.Render(typePrefix(r.Value) + plural.Count(size, "element"))
		return lead + draw.Key.Render("- ") + draw.Truncate(text+summary, cells)
	case grouped:
		if k, ok := r.Key.(Summarizer); ok {
			text += k.Summary()
		}
		if size == 0 {
			return lead + "  " + draw.Truncate(text, cells)
		}
		return lead + draw.Key.Render("+ ") + draw.Truncate(text, cells)
	}
	name, _ := r.Key.(field)
	text += keys.FormatNamed(string(name), r.Value, MaxFormatted)
	if draw.Width(text) <= cells {
		return lead + "  " + text
	}
	if size == 0 {
		return lead + draw.Key.Render("+ ") + draw.Truncate(text, cells)
	}
	return lead + draw.Key.Render("+ ") + draw.Justify(text, draw.Muted.Render(" "+plural.Count(size, "element")), cells)
}

// typePrefix returns the text that starts a record's summary: the type name and a comma, as in "User, ". It returns ""
// if v is not a record.
func typePrefix(v any) string {
	if r, ok := v.(*value.Record); ok {
		return draw.Sanitize(r.TypeName()) + ", "
	}
	return ""
}

// contentWidth returns the width that is left in a row after its indentation and markers.
func contentWidth(w, depth int) int { return max(10, w-4-2*depth) }

// wrapLongText wraps text to w cells, at spaces where possible. It takes linear time, so it is suitable for long
// strings.
func wrapLongText(s string, w int) []string {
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

// lineEnd returns the length in bytes of the longest prefix of s that fits in w cells.
func lineEnd(s string, w int) int {
	n := 0
	for n < len(s) && n <= w && s[n] < utf8.RuneSelf {
		n++
	}
	// The scan stopped at a non-ASCII character. Such characters can be zero or two cells wide, so measure the text
	// instead of counting its bytes.
	if n < len(s) && n <= w {
		part := s[:min(len(s), 8*w)]
		for len(part) < len(s) && !utf8.RuneStart(s[len(part)]) {
			part = part[:len(part)-1]
		}
		_, one := utf8.DecodeRuneInString(s)
		n = max(one, len(draw.Left(part, w)))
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

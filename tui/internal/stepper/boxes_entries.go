package stepper

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// A spot is a marked location in a partition: a match, a read or a change.
type spot struct {
	brief.Change
	glyph string // "" for a change, whose glyph depends on its values
}

// changeOf returns the change that a Write entry made.
func changeOf(e *journal.Entry) brief.Change {
	return brief.Change{Path: e.Path, Old: e.Old, New: e.New, Removed: e.Removed, InSet: e.Container == journal.InSet}
}

// spotsIn returns the marked locations of a partition that holds v, the most important first. e is the current entry if
// it concerns this partition.
func (t *Travel) spotsIn(p partition, v any, e *journal.Entry) (spots []spot) {
	m, glyph := t.marked()
	add := func(location []any, glyph string) {
		if found, ok := brief.At(v, location...); ok || m != nil { // a wrong value may be missing
			parent, _ := brief.At(v, location[:max(0, len(location)-1)]...)
			_, inSet := parent.(*value.Set)
			spots = append(spots, spot{brief.Change{Path: location, New: found, InSet: inSet && len(location) > 0}, glyph})
		}
	}
	switch {
	case e != nil && e.Kind == journal.Write:
		spots = append(spots, spot{Change: changeOf(e).Narrowed()})
	case m != nil && p == partition{m.Module, m.PState, m.Task}:
		for _, location := range m.Locations[:min(len(m.Locations), maxBoxEntries)] {
			add(location, glyph)
		}
	case e != nil && e.Kind == journal.Select:
		location := e.Path
		if key := valueview.FirstKey(e.Text); len(location) == 0 && key != nil {
			location = []any{key}
		}
		if len(location) > 0 || brief.IsLeaf(v) {
			add(location, draw.Current.Render(draw.HereGlyph))
		}
	}
	for _, c := range t.recentChanges(p, v) {
		if len(spots) == 0 || len(c.Path) > 0 && !spots[0].concerns(c.Path[0]) {
			spots = append(spots, spot{Change: c.Narrowed()})
		}
	}
	return spots
}

// concerns reports whether the spot stands for the top-level entry with the given key.
func (s spot) concerns(key any) bool { return len(s.Path) == 0 || value.Equal(s.Path[0], key) }

// pstateSection returns the section with the entries of a partition. e is the current entry if it concerns this
// partition. The result for an empty partition is nil, unless it is being read or has just changed.
func (t *Travel) pstateSection(m *journal.Module, p *journal.PState, task int, e *journal.Entry, w, h int) *section {
	v := p.Tasks[task]
	spots := t.spotsIn(partition{m.Name, p.Name, task}, v, e)
	s := &section{current: len(spots) > 0 || e != nil && e.Kind == journal.Select, wanted: 1}
	empty := v == nil || brief.IsEmpty(v)
	if empty && !s.current {
		return nil
	}
	if p.Uncommitted(task) {
		s.note = " uncommitted"
	}
	var latest []any // the key that was written last stays visible
	if last := p.Wrote[task]; last != nil {
		s.changed, latest = last.ID, last.Path[:min(1, len(last.Path))]
	}
	if len(spots) == 0 && (empty || brief.IsLeaf(v)) {
		only := item{text: t.Keys.Format(v)}
		if empty {
			only = item{draw.Current.Render(draw.HereGlyph), draw.Muted.Render("empty")}
		}
		s.items = func(int, int) ([]item, int) { return []item{only}, 0 }
		return s
	}
	s.items = func(n, w int) ([]item, int) { return entryItems(v, spots, latest, t.Keys, n, w) }
	s.wanted = 1 + brief.Len(v)
	if len(spots) > 0 {
		items, _ := s.items(max(h, maxBoxEntries+1), w-2)
		s.wanted = 1 + len(items)
		s.marked = len(slices.DeleteFunc(items, func(it item) bool { return it.mark == "" }))
	}
	return s
}

// entryItems draws the entries of v in at most n lines, in the order of their keys. The spots get their lines first,
// then the preferred keys, and then the first keys.
func entryItems(v any, spots []spot, preferred []any, keys *valueview.KeyColors, n, w int) (items []item, omitted int) {
	var shown *value.Map // from a top-level key to its index in lines
	var lines [][]item
	omitted = brief.Len(v)
	add := func(key any, more ...item) {
		if !shown.Has(key) {
			shown, lines = shown.Set(key, int64(len(lines))), append(lines, nil)
			if _, ok := brief.At(v, key); ok {
				omitted--
			}
		}
		i, _ := shown.Get(key)
		lines[i.(int64)], n = append(lines[i.(int64)], more...), n-len(more)
	}
	spots = spots[:min(n, len(spots))]
	for i, s := range spots {
		if len(s.Path) == 0 {
			return s.render(v, keys, max(1, n), w), 0
		}
		add(s.Path[0], s.render(v, keys, n/(len(spots)-i), w)...)
	}
	for _, key := range slices.Concat(preferred, valueview.FirstKeys(v, n+len(spots))) {
		if _, ok := brief.At(v, key); ok && n > 0 && !shown.Has(key) {
			add(key, item{text: keys.ElementLine(v, key, w)})
		}
	}
	for _, i := range shown.All() {
		items = append(items, lines[i.(int64)]...)
	}
	return items, omitted
}

// render draws a spot of the partition v in at most n lines of w cells. An addition is shown as its whole top-level
// entry if that fits. Otherwise the lines show only the path to the spot, and its values before and after.
func (s spot) render(v any, keys *valueview.KeyColors, n, w int) []item {
	mark, style, shown, before := s.glyph, draw.Selected, s.New, ""
	switch {
	case mark != "":
	case s.Removed:
		mark, style, shown = draw.Failure.Render("-"), draw.Removed, s.Old
	case s.Old == nil:
		mark, style = draw.Added.Render("+"), draw.Added
		if len(s.Path) > 1 {
			if whole := keys.ElementLine(v, s.Path[0], 4*w); whole == keys.ElementLine(v, s.Path[0], w) {
				return []item{{mark, whole}}
			}
		}
	case s.InSet || value.Equal(s.Old, s.New):
		mark = draw.Muted.Render("=")
	default:
		mark, style = draw.Changed.Render("~"), draw.Changed
		before = draw.Muted.Render(" " + draw.ChangeGlyph + " ")
	}
	path, separator := s.Path, ": "
	if s.InSet && len(path) > 0 { // the last step is the element, which has no value
		path, shown, separator = path[:len(path)-1], path[len(path)-1], " › "
	}
	place := func(w int) string {
		if len(path) == 0 {
			return ""
		}
		return draw.Truncate(formatPlace(path, keys, w-1)+separator, w+1)
	}
	needed := draw.Width(keys.Format(shown))
	values := func(w int) string {
		if before == "" {
			return draw.WithStyle(style, keys.Compact(shown, w))
		}
		was, is := keys.Printer().Pair(s.Old, shown, w)
		if draw.Width(was+before+is) > w { // the new value matters more
			return draw.WithStyle(style, is)
		}
		return was + before + draw.WithStyle(style, is)
	}
	whole := place(4*w) + values(valueview.MaxFormatted)
	switch {
	case draw.Width(whole) <= w:
		return []item{{mark, whole}}
	case n < 2 || len(path) == 0 && brief.IsLeaf(shown):
		lead := place(max(w/2, w-needed) - 1)
		return []item{{mark, lead + values(w-draw.Width(lead))}}
	}
	var items []item
	if len(path) > 0 {
		items, mark = []item{{mark, strings.TrimRight(place(w), " ")}}, " "
	}
	_, record := shown.(*value.Record)
	size := brief.Len(shown)
	if oneLine := needed <= w || record || s.Removed; oneLine || size == 0 || n < 3 {
		return append(items, item{mark, values(w)})
	}
	// If not all elements fit, the unchanged ones at the start make room.
	elements := valueview.FirstKeys(shown, maxBoxEntries+n)
	for len(elements) > n-len(items) && s.keeps(elements[0]) {
		elements = elements[1:]
	}
	for i, key := range elements[:min(len(elements), n-len(items))] {
		more := ""
		if len(items) == n-1 {
			more = countOmitted(size-i-1, false)
		}
		items = append(items, item{mark, draw.Justify(keys.ElementLine(shown, key, w-draw.Width(more)), more, w)})
	}
	return items
}

// keeps reports whether a change leaves the element with the given key as it was.
func (s spot) keeps(key any) bool {
	old, existed := brief.At(s.Old, key)
	now, _ := brief.At(s.New, key)
	return existed && value.Equal(old, now)
}

// formatPlace formats a path of keys. If it is wider than w, only the first and the last key remain.
func formatPlace(path []any, keys *valueview.KeyColors, w int) string {
	var steps []string
	for _, key := range path {
		steps = append(steps, keys.FormatKey(key))
	}
	text := strings.Join(steps, " › ")
	if draw.Width(text) > w && len(steps) > 2 {
		return steps[0] + " … " + steps[len(steps)-1]
	}
	return text
}

package valueview

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

const (
	// maxCompared is the size up to which a collection is searched for its most useful part on every frame.
	maxCompared = 64
	// minExcerpt is the width below which a truncated value is not recognizable.
	minExcerpt = 6
)

// Compact formats v in w cells. If v does not fit, it omits whole elements rather than cutting through a name. Of a
// map or record, it keeps the strings first, because they usually identify it: {"name": "Bob", …}, or {"Bob", …}.
func (k *KeyColors) Compact(v any, w int) string {
	bytes := 64 + 16*max(0, w)
	text := k.FormatWithin(value.Beginning(v, &bytes), w)
	if IsLeaf(v) || IsEmpty(v) || draw.Width(text) <= w {
		return draw.Truncate(text, w)
	}
	open, separator, end := "{", ", ", "}"
	switch v := v.(type) {
	case *value.Record:
		open = draw.Sanitize(v.Type().Short()) + "{"
	case *value.Set:
		open, separator = "#{", " "
	case *value.List:
		open, separator, end = "[", " ", "]"
	}
	var texts, others []element
	for _, e := range firstElements(v, max(1, min(w, maxCompared))) {
		e.keys = k
		switch _, isText := e.v.(string); {
		case isText && e.key == "name":
			texts = slices.Insert(texts, 0, e)
		case isText && keyed(v):
			texts = append(texts, e)
		default:
			others = append(others, e)
		}
	}
	all := append(texts, others...)
	enclose := func(parts ...string) string {
		if len(parts) < length(v) {
			parts = append(slices.Clip(parts), "…")
		}
		return open + strings.Join(parts, separator) + end
	}
	// A record's first value says more than the name of its type.
	if _, ok := v.(*value.Record); ok && draw.Width(enclose(all[0].shown())) > w {
		open = "{"
	}
	var parts []string
	for _, e := range all {
		part := e.line(0)
		if e.fixed {
			part = e.shown()
		}
		if draw.Width(enclose(append(parts, part)...)) > w {
			break
		}
		parts = append(parts, part)
	}
	// Without its key, only a string says something: {"Bob", …} does, but {17, …} does not.
	room := w - draw.Width(enclose(""))
	if len(parts) == 0 && room >= minExcerpt && (len(texts) > 0 || all[0].fixed) {
		parts = append(parts, k.Compact(all[0].v, room))
	}
	return draw.Truncate(enclose(parts...), w)
}

func firstElements(v any, n int) (first []element) {
	for e := range elements(v) {
		if len(first) >= n {
			break
		}
		first = append(first, e)
	}
	return first
}

// FirstKeys returns the first n keys, field names, indexes or set elements of a collection.
func FirstKeys(v any, n int) (keys []any) {
	for _, e := range firstElements(v, n) {
		keys = append(keys, e.key)
	}
	return keys
}

// ElementLine formats one element of a collection in w cells. A long key is shortened to leave room for its value.
func (k *KeyColors) ElementLine(v, key any, w int) string {
	e, _ := elementAt(v, key)
	e.keys = k
	name := e.called()
	if e.bare {
		return name
	}
	if !IsLeaf(e.v) && w-draw.Width(name) < len(": {.}") {
		return draw.Truncate(name, w)
	}
	if IsLeaf(e.v) {
		name = draw.Truncate(name, max(w/2, w-2-draw.Width(e.shown())))
	}
	return name + ": " + k.Compact(e.v, w-2-draw.Width(name))
}

// At returns the value at a location within v, and whether it exists. A set element is its own value.
func At(v any, location ...any) (any, bool) {
	for _, key := range location {
		e, ok := elementAt(v, key)
		if !ok {
			return nil, false
		}
		v = e.v
		if e.bare {
			v = key
		}
	}
	return v, true
}

// A Change is the replacement of the value at Path. If InSet is true, the last key of Path is a set element.
type Change struct {
	Path           []any
	Old, New       any
	Removed, InSet bool
}

// Narrowed returns the part of the change that matters: the first field that differs in a map or record, or the only
// element that differs in a list or set.
func (c Change) Narrowed() Change {
	if c.InSet || !SameKind(c.Old, c.New) || max(length(c.Old), length(c.New)) > maxCompared {
		return c
	}
	changed := slices.DeleteFunc(pairs(c.Old, c.New), func(p pair) bool { return p.same })
	if len(changed) == 0 || len(changed) > 1 && !keyed(c.New) {
		return c
	}
	old, now := changed[0].of[wantSide], changed[0].of[gotSide]
	inner, e := Change{Removed: now == nil}, old
	if old != nil {
		inner.Old = old.v
	}
	if now != nil {
		inner.New, e = now.v, now
	}
	inner.Path, inner.InSet = append(slices.Clip(c.Path), e.key), e.bare
	return inner.Narrowed()
}

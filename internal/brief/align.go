package brief

import (
	"cmp"
	"iter"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
)

// A Match is a place in two collections. A or B is nil if only the other collection has that place.
type Match struct {
	A, B  *Element
	Equal bool
}

// Key returns the key of the place. The index of a list is that in B, if B has the place.
func (m Match) Key() any {
	if m.B != nil {
		return m.B.Key
	}
	return m.A.Key
}

// Align matches the elements of two collections of the same kind: those of lists so that many are equal, and all others
// by their keys.
func Align(a, b any) (matches []Match) {
	as, bs := First(a, Len(a)), First(b, Len(b))
	switch value.KindOf(a) {
	case value.KindList:
		return alignLists(as, bs)
	case value.KindRecord:
		return inOrder(nil, as, bs)
	}
	for len(as) > 0 && len(bs) > 0 {
		switch order := value.Compare(as[0].Key, bs[0].Key); {
		case order < 0:
			matches, as = inOrder(matches, as[:1], nil), as[1:]
		case order > 0:
			matches, bs = inOrder(matches, nil, bs[:1]), bs[1:]
		default:
			matches, as, bs = inOrder(matches, as[:1], bs[:1]), as[1:], bs[1:]
		}
	}
	return inOrder(matches, as, bs)
}

// AlignByIndex matches the elements of two lists that have the same index.
func AlignByIndex(a, b any) []Match { return inOrder(nil, First(a, Len(a)), First(b, Len(b))) }

// maxSearched limits the part of two lists that is searched for insertions, because the search is quadratic.
const maxSearched = 256

func alignLists(as, bs []Element) []Match {
	start, endA, endB := 0, len(as), len(bs)
	for start < min(endA, endB) && value.Equal(as[start].Value, bs[start].Value) {
		start++
	}
	for start < min(endA, endB) && value.Equal(as[endA-1].Value, bs[endB-1].Value) {
		endA, endB = endA-1, endB-1
	}
	matches := inOrder(nil, as[:start], bs[:start])
	nextA, nextB := start, start // the first elements without a match
	n := max(endA, endB) - start
	if 1 < n && n <= maxSearched {
		i, j := start, start
		for _, edit := range linediff.Diff(printed(as[start:endA]), printed(bs[start:endB])) {
			if edit.Op == ' ' {
				matches, nextA, nextB = inOrder(matches, as[nextA:i], bs[nextB:j]), i, j
			}
			if edit.Op != '+' {
				i++
			}
			if edit.Op != '-' {
				j++
			}
		}
	}
	matches = inOrder(matches, as[nextA:endA], bs[nextB:endB])
	return inOrder(matches, as[endA:], bs[endB:])
}

// printed returns the beginning of each element. That suffices, because inOrder compares the matched elements in full.
func printed(elements []Element) (texts []string) {
	const maxPrinted = 4 << 10
	for _, e := range elements {
		texts = append(texts, value.String(value.Beginning(e.Value, new(maxPrinted))))
	}
	return texts
}

// inOrder appends the matches of two sequences by position.
func inOrder(matches []Match, as, bs []Element) []Match {
	for i := range max(len(as), len(bs)) {
		switch {
		case i >= len(bs):
			matches = append(matches, Match{A: &as[i]})
		case i >= len(as):
			matches = append(matches, Match{B: &bs[i]})
		default:
			matches = append(matches, Match{&as[i], &bs[i], value.Equal(as[i].Value, bs[i].Value)})
		}
	}
	return matches
}

// A Change is the replacement of the value at Path. If InSet is true, the last key of Path is a set element, and Old
// and New are nil.
type Change struct {
	Path                  []any
	Old, New              any
	Added, Removed, InSet bool
}

// Parts returns the changes of the elements, or nil if the values cannot be compared element by element. It also
// returns nil deep within a value, so that a descent takes linear time.
func (c Change) Parts() []Change {
	if !SameKind(c.Old, c.New) || len(c.Path) >= maxLevels {
		return nil
	}
	return c.parts()
}

// Entries is like Parts for the maps of a PState, in which nil equals both a missing entry and an empty map. Removed
// entries come last. areMaps is false if either value is neither a map nor nil.
func (c Change) Entries() (entries []Change, areMaps bool) {
	c.Old, c.New = cmp.Or[any](c.Old, value.EmptyMap), cmp.Or[any](c.New, value.EmptyMap)
	if value.KindOf(c.Old) != value.KindMap || value.KindOf(c.New) != value.KindMap {
		return nil, false
	}
	var removed []Change
	for _, part := range c.parts() {
		if part.Removed && part.Old != nil {
			removed = append(removed, part)
		} else if part.Old != nil || part.New != nil {
			entries = append(entries, part)
		}
	}
	return append(entries, removed...), true
}

// FirstEntry follows the first of the Entries through nested maps.
func (c Change) FirstEntry() Change {
	if entries, _ := c.Entries(); len(entries) > 0 {
		return entries[0].FirstEntry()
	}
	return c
}

func (c Change) parts() (parts []Change) {
	for _, m := range Align(c.Old, c.New) {
		if m.Equal {
			continue
		}
		part := Change{Path: append(slices.Clip(c.Path), m.Key()), Added: m.A == nil, Removed: m.B == nil}
		part.InSet = value.KindOf(c.Old) == value.KindSet
		if !part.Added && !part.InSet {
			part.Old = m.A.Value
		}
		if !part.Removed && !part.InSet {
			part.New = m.B.Value
		}
		parts = append(parts, part)
	}
	return parts
}

// Narrowed returns the smallest part that contains the whole change. It does not search large collections, so it can
// run for every frame.
func (c Change) Narrowed() Change {
	const maxCompared = 64
	if max(Len(c.Old), Len(c.New)) > maxCompared {
		return c
	}
	if parts := c.Parts(); len(parts) == 1 {
		return parts[0].Narrowed()
	}
	return c
}

// Changes returns the innermost differences between two values, in order.
func Changes(old, now any) iter.Seq[Change] {
	return func(yield func(Change) bool) {
		if !value.Equal(old, now) {
			Change{Old: old, New: now}.walk(yield)
		}
	}
}

func (c Change) walk(yield func(Change) bool) bool {
	parts := c.Parts()
	for _, part := range parts {
		if !part.walk(yield) {
			return false
		}
	}
	return len(parts) > 0 || yield(c)
}

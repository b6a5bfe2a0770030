package brief

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// leafWidth is the width that a difference keeps for itself before the collections around it get any. It suffices for
// every number.
const leafWidth = 24

// Pair is Printer.Pair without names.
func Pair(a, b any, w int) (string, string) { return Printer{}.Pair(a, b, w) }

// Pair prints two values, each in w cells. If they do not fit, it omits what surrounds their first difference. Strings
// that would look alike are escaped. From a width of 30, unequal values always look different.
func (p Printer) Pair(a, b any, w int) (string, string) {
	path := firstDifference(a, b)
	if path == nil {
		return p.Value(a, w), p.Value(b, w)
	}
	slices.Reverse(path)
	plain := Printer{Names: p.Names}
	p.escaped = LookAlike(plain.around(path, w))
	return p.around(path, w)
}

// PrintedPair is like Pair for the results of value.String. It treats other texts as TextPair does.
func (p Printer) PrintedPair(a, b string, w int) (string, string) {
	x, errA := value.Parse(a)
	y, errB := value.Parse(b)
	if errA == nil && errB == nil {
		return p.Pair(x, y, w)
	}
	if p.Names != nil {
		a, b = p.Names(a), p.Names(b)
	}
	a, b = TextPair(a, b, w)
	// A value beside a word such as "missing" is still printed as a value.
	isUnrelated := CommonPrefix(a, b) == 0
	if isUnrelated && errA == nil {
		a = p.Value(x, w)
	} else if isUnrelated && errB == nil {
		b = p.Value(y, w)
	}
	return a, b
}

// A step is a pair of unequal values on the way to their first difference.
type step struct {
	values [2]any
	// index is the position of the first unequal elements. The last step has none.
	index    int
	elements [2]Element
	inKey    bool // the next step has the keys of the elements, instead of their values
}

// firstDifference returns the steps from the first difference out to a and b, or nil if they are equal.
func firstDifference(a, b any) []step {
	s := step{values: [2]any{a, b}}
	switch {
	case !SameKind(a, b) && !value.Equal(a, b):
		return []step{s}
	case !SameKind(a, b) || a == b:
		return nil
	}
	others := First(b, Len(a))
	for e := range Elements(a) {
		if s.index == len(others) {
			break
		}
		other := others[s.index]
		s.elements = [2]Element{e, other}
		if value.KindOf(a) == value.KindMap {
			if path := firstDifference(e.Key, other.Key); path != nil {
				s.inKey = true
				return append(path, s)
			}
		}
		if path := firstDifference(e.Value, other.Value); path != nil {
			return append(path, s)
		}
		s.index++
	}
	if Len(a) == Len(b) {
		return nil
	}
	return []step{s}
}

// around prints the last step of a path within as many of the earlier ones as fit.
func (p Printer) around(path []step, w int) (string, string) {
	if a, b, ok := p.within(path, w); ok {
		return a, b
	}
	for from := max(1, len(path)-maxLevels); ; from++ {
		if a, b, ok := p.within(path[from:], w-2*Cells(ellipsis)); ok {
			return marked(a), marked(b)
		}
	}
}

// marked marks both ends of a text whose surroundings are omitted.
func marked(text string) string {
	return ellipsis + strings.Trim(text, ellipsis) + ellipsis
}

// within prints all steps of a path, or returns false if they leave too little room for the difference. A single step
// always succeeds.
func (p Printer) within(path []step, w int) (a, b string, ok bool) {
	s := path[0]
	if a, b, ok := p.wholePair(s, w); ok {
		return a, b, true
	}
	if len(path) == 1 {
		a, b = p.difference(s, w)
		return a, b, p.level == 0 || w >= leafWidth
	}
	if len(path) > maxLevels {
		return "", "", false
	}
	inner := p.forElement(s.values[0], s.elements[0])
	if s.inKey {
		inner = p.forKey()
	}
	beforeA, afterA := p.frame(s, 0, w)
	beforeB, afterB := p.frame(s, 1, w)
	a, b, ok = inner.within(path[1:], w-max(Cells(beforeA+afterA), Cells(beforeB+afterB)))
	return beforeA + a + afterA, beforeB + b + afterB, ok
}

// wholePair prints both values of a step, if they fit and their texts differ.
func (p Printer) wholePair(s step, w int) (a, b string, ok bool) {
	a, fitsA := p.Whole(s.values[0], w)
	b, fitsB := p.Whole(s.values[1], w)
	return a, b, fitsA && fitsB && a != b
}

// frame returns the text that surrounds the unequal element on one side of a step.
func (p Printer) frame(s step, side, w int) (before, after string) {
	in, e := s.values[side], s.elements[side]
	before, separator, after := p.brackets(in)
	if s.index > 0 {
		before += ellipsis + separator
	}
	if s.index < Len(in)-1 {
		after = separator + ellipsis + after
	}
	switch kind := value.KindOf(in); {
	case s.inKey:
		after = ": " + p.forElement(in, e).Value(e.Value, w/4) + after
	case kind == value.KindMap:
		before += p.forKey().Value(e.Key, w/2) + ": "
	case kind != value.KindSet && s.index > 0:
		before += Text(value.Text(e.Key), w) + ": "
	}
	return before, after
}

// difference prints the last step: two leaves, values of different kinds, or a collection and a longer one.
func (p Printer) difference(s step, w int) (a, b string) {
	x, y := s.values[0], s.values[1]
	if value.KindOf(x) == value.KindString && value.KindOf(y) == value.KindString {
		a, b = p.quoted().pair(x.(string), y.(string), w)
		return p.styled(a, x), p.styled(b, y)
	}
	p.Style = nil // the texts are compared below
	a, b = p.Value(x, w), p.Value(y, w)
	if SameKind(x, y) && s.index > 0 {
		a, b = p.ending(x, s.index, w), p.ending(y, s.index, w)
	}
	// A cut may hide the difference between UUIDs or bytes, and the names of fields and packages are not printed at all.
	for _, full := range []func(any) string{value.String, value.Exact} {
		if LookAlike(a, b) {
			a, b = TextPair(full(x), full(y), w)
		}
	}
	return a, b
}

// ending prints the element of v at an index, or the last one if v ends before it.
func (p Printer) ending(v any, index, w int) string {
	index = min(index, Len(v)-1)
	e := First(v, index+1)[index]
	before, after := p.frame(step{values: [2]any{v}, index: index, elements: [2]Element{e}}, 0, w)
	room := w - Cells(before+after)
	if room < 1 {
		return p.Value(v, w)
	}
	return before + p.forElement(v, e).Value(e.Value, room) + after
}

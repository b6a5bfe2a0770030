package value

import "fmt"

// MaxDepth is how many collections may nest in a value: far more than data has, and few enough for
// everything that walks through a value, level by level on the stack, which Go lets nobody recover from when it
// is full. Every collection knows how many levels it has, at most: what puts values into collections asks Nested.
const MaxDepth = 1000

const (
	// madeDepth is what Nested goes along with: what is stored may be looked at inside of a few collections more.
	madeDepth = MaxDepth + 16
	// decodeDepth is what decoding goes along with: values travel inside a few lists of ours.
	decodeDepth = madeDepth + 16
)

// ErrTooDeep is the reason why a value is refused that nests deeper than MaxDepth.
var ErrTooDeep = fmt.Errorf("a value can be nested at most %d levels deep", MaxDepth)

// levelsOf returns how many collections nest in v, or a few more where something was taken out.
func levelsOf(v any) int {
	switch v := v.(type) {
	case *List:
		return v.levels()
	case *Map:
		if v != nil {
			return v.s.levels()
		}
		return 1
	case *Record:
		if v != nil {
			return v.t.levels
		}
	case *Set:
		if v != nil {
			return v.s.levels()
		}
		return 1
	case nil, int64, string, float64, bool: // spares them the test for an interface
	case Reference:
		return referenceLevels
	}
	return 0
}

// levelsAround returns how many collections nest in one around vs that had so many levels.
func levelsAround(levels int, vs []any) int {
	for _, v := range vs {
		levels = max(levels, 1+levelsOf(v))
	}
	return levels
}

// TooDeep reports whether collections nest deeper than MaxDepth in v, so that it may not be stored or sent.
func TooDeep(v any) bool {
	return levelsOf(v) > MaxDepth && exactLevels(v, map[any]int{}) > MaxDepth
}

// Nested returns v, which was just made, or ErrTooDeep. It costs nothing that grows with v, but where so much was
// taken out of v that its levels have to be counted again.
func Nested(v any) (any, error) {
	if levelsOf(v)&^referenceLevels <= madeDepth {
		return v, nil
	}
	levels := exactLevels(v, map[any]int{})
	if levels > madeDepth {
		return nil, ErrTooDeep
	}
	if ReferenceIn(v) != nil {
		levels += referenceLevels
	}
	switch v := v.(type) {
	case *List:
		if t := listTree(v); t != nil {
			return treeList(t, levels).holding(v.holdsBytes()), nil
		}
		return flatList(v.flat, levels).holding(v.holdsBytes()), nil
	case *Set:
		return &Set{v.s.with(levels)}, nil
	case *Map:
		return &Map{v.s.with(levels)}, nil
	case *Record:
		return &Record{v.t.more(levels).holding(v.t.bytes), v.vals}, nil
	}
	return v, nil
}

// exactLevels counts how many collections nest in v. What stands in v several times is counted once: seen
// has the levels of collections.
func exactLevels(v any, seen map[any]int) int {
	if levelsOf(v) <= 1 {
		return levelsOf(v)
	}
	if n, ok := seen[v]; ok {
		return n
	}
	inner := 0
	add := func(e any) bool {
		inner = max(inner, exactLevels(e, seen))
		return true
	}
	switch v := v.(type) {
	case *List:
		v.All()(add)
	case *Set:
		v.All()(add)
	case *Map:
		v.All()(func(k, e any) bool { return add(k) && add(e) })
	case *Record:
		for _, e := range v.vals {
			add(e)
		}
	}
	seen[v] = 1 + inner
	return 1 + inner
}

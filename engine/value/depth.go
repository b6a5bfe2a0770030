package value

import (
	"fmt"

	"github.com/google/uuid"
)

// MaxDepth limits how deeply collections can be nested. Without the limit, a recursive traversal could cause a stack
// overflow, which is fatal in Go. Real data stays far below the limit.
//
// Code that builds a collection calls Nested to check its depth. The check is cheap, because every collection stores an
// upper bound on its own depth.
const MaxDepth = 1000

const (
	// buildDepth limits the nesting of values in memory (see the function Nested). It is a little above MaxDepth, so
	// that a program can wrap any stored value in a few more collections.
	buildDepth = MaxDepth + 16
	// decodeDepth is the depth limit for decoding. It exceeds buildDepth, because a message wraps its values in a few
	// lists.
	decodeDepth = buildDepth + 16
)

// ErrTooDeep is returned for a value that is nested deeper than MaxDepth.
var ErrTooDeep = fmt.Errorf("a value can be nested at most %d levels deep", MaxDepth)

// levelsOf returns the nesting depth of v. The result may be too high if elements have been removed from a collection
// in v.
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
	case nil, int64, string, float64, bool, []byte, uuid.UUID:
	default: // a Reference, a function or a PState
		return referenceLevels
	}
	return 0
}

// levelsAround returns a collection's nesting depth after the given values are added to it. The levels argument is the
// depth before they are added.
func levelsAround(levels int, vs []any) int {
	for _, v := range vs {
		levels = max(levels, 1+levelsOf(v))
	}
	return levels
}

// TooDeep reports whether v is nested deeper than MaxDepth. Such a value must not be stored or sent.
func TooDeep(v any) bool {
	return levelsOf(v) > MaxDepth && exactDepth(v, map[any]int{}) > MaxDepth
}

// Nested checks the nesting depth of a newly built value. It returns v, or ErrTooDeep if v is too deep.
//
// The check normally takes constant time, because collections store an upper bound on their depth.
func Nested(v any) (any, error) {
	if levelsOf(v)&^referenceLevels <= buildDepth {
		return v, nil
	}
	levels := exactDepth(v, map[any]int{})
	if levels > buildDepth {
		return nil, ErrTooDeep
	}
	if nonDataIn(v) != nil {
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

// exactDepth computes the nesting depth of v. seen caches the results, so that a shared collection
// is visited only once.
func exactDepth(v any, seen map[any]int) int {
	if KindOf(v) == KindNone { // it may not be usable as a key of seen
		return 0
	}
	if levelsOf(v) <= 1 {
		return levelsOf(v)
	}
	if n, ok := seen[v]; ok {
		return n
	}
	inner := 0
	for child := range Children(v) {
		inner = max(inner, exactDepth(child, seen))
	}
	seen[v] = 1 + inner
	return 1 + inner
}

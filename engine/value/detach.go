package value

import "slices"

// Detach returns a copy of v that shares no []byte with v. Parts without a []byte are immutable, so they are neither
// copied nor visited.
//
// Every value passed between a program and the engine is detached, so that the program cannot modify the engine's data.
func Detach(v any) any {
	if !holdsBytes(v) {
		return v
	}
	switch v := v.(type) {
	case *List:
		return NewList(detachAll(ElemsOf(v))...)
	case *Set:
		return &Set{v.s.detach()}
	case *Map:
		return &Map{v.s.detach()}
	case *Record:
		return &Record{v.t, detachAll(v.vals)}
	}
	return copyBytes(v)
}

func detachAll(vs []any) []any {
	out := make([]any, len(vs))
	for i, v := range vs {
		out[i] = Detach(v)
	}
	return out
}

func (s *sorted) detach() sorted {
	es := make([]Entry, 0, s.len())
	s.each(func(k, v any) bool {
		es = append(es, Entry{Detach(k), Detach(v)})
		return true
	})
	return holding(flatOf(es, s.levels()), true)
}

// ownedBytes marks a []byte that belongs to the user's program and must not be copied. See Owned.
type ownedBytes []byte

// Owned marks a []byte as belonging to the user's program (a task global, for example), so that ToGo and ToType do not
// copy it. Values of other types are returned unchanged.
func Owned(v any) any {
	if b, ok := v.([]byte); ok {
		return ownedBytes(b)
	}
	return v
}

// copyBytes returns a copy of v if it is a []byte, and v otherwise.
func copyBytes(v any) any {
	if b, ok := v.([]byte); ok {
		return append([]byte{}, b...)
	}
	return v
}

// holdsBytes reports, in constant time, whether v is a []byte or contains one at any depth. It may also return true for
// a collection that used to contain one.
func holdsBytes(v any) bool {
	switch v := v.(type) {
	case []byte:
		return true
	case *List:
		return v.holdsBytes()
	case *Set:
		return v != nil && v.s.holdsBytes()
	case *Map:
		return v != nil && v.s.holdsBytes()
	case *Record:
		return v != nil && v.t.bytes
	}
	return false
}

func anyHoldsBytes(vs []any) bool { return slices.ContainsFunc(vs, holdsBytes) }

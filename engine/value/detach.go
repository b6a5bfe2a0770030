package value

import "slices"

// Detach returns v with every []byte in it copied. The rest of v is immutable, so it is shared without being visited.
//
// Every value that passes between a program and the engine goes through Detach. Otherwise, a program could change the
// engine's data by modifying a []byte.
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

// Owned marks a []byte so that ToGo and ToType pass it on without making their usual copy. Use it for values that
// belong to the user's program, such as task globals. If v is not a []byte, it is returned unchanged.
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

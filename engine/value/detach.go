package value

import "slices"

// Detach returns a value that is equal to v and shares no []byte with it. Bytes are the only kind that a Go program can
// change in place, so every value that crosses between a program and the engine is detached. The parts of v that hold
// no Bytes are shared without being visited.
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

// Owned marks a Go value that the program owns, such as a task global, so that ToGo and ToType do not copy it.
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

// holdsBytes reports in constant time whether v is Bytes or may contain Bytes at any depth. The result stays true for a
// collection from which the Bytes have been removed.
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

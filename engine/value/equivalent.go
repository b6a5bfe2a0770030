package value

import (
	"cmp"
	"reflect"
	"slices"
)

// Equivalent is the equality that programs see. It extends Equal to records that were stored before their struct
// changed: two records of one name are equivalent if they convert to the same value of a registered struct that has all
// of their fields. Map keys and set elements must be the same keys, as for Equal.
func Equivalent(a, b any) bool { return relate(a, b) == same }

// EquivalentGo converts two Go values, and reports whether they are Equivalent. It returns a conversion's error only if
// the values could still be the same. For example, a struct that is refused may equal a record, but never a Long. As in
// Go, a function equals nothing.
func EquivalentGo(a, b any) (bool, error) {
	x, errA := From(a)
	y, errB := From(b)
	switch {
	case errA == nil && errB == nil:
		return Equivalent(x, y), nil
	case HoldsFunction(errA), HoldsFunction(errB), errA == nil && !holdsRecord(x), errB == nil && !holdsRecord(y):
		return false, nil
	}
	return false, cmp.Or(errA, errB)
}

// holdsRecord reports whether v is a record, or contains one.
func holdsRecord(v any) bool {
	if KindOf(v) == KindRecord {
		return true
	}
	for child := range Children(v) {
		if holdsRecord(child) {
			return true
		}
	}
	return false
}

// relation is the result of comparing two values without their Go types.
type relation uint8

const (
	same relation = iota
	// convertible values have kinds that can become the same Go value, as 1 and 1.0 do in a float64 field.
	convertible
	different
)

func relate(a, b any) relation {
	r := same
	switch x := a.(type) {
	case string, bool:
		if a != b { // a is comparable, so this cannot panic
			return different
		}
		return same
	case *Record:
		if y, ok := b.(*Record); ok {
			return relateRecords(x, y)
		}
	case *List:
		if y, ok := b.(*List); ok && x != y && x.Len() == y.Len() {
			return relateAll(ElemsOf(x), ElemsOf(y))
		}
	case *Map:
		if y, ok := b.(*Map); ok && x != y && x.Len() == y.Len() {
			xs, ys := x.entries(), y.entries()
			for i := 0; i < len(xs) && r != different; i++ {
				if Compare(xs[i].K, ys[i].K) != 0 {
					if KindOf(xs[i].K) == KindRecord || relate(xs[i].K, ys[i].K) != convertible {
						return different
					}
					r = convertible
				}
				r = max(r, relate(xs[i].V, ys[i].V))
			}
			return r
		}
	}
	if Equal(a, b) {
		return same
	}
	switch ka, kb := min(KindOf(a), KindOf(b)), max(KindOf(a), KindOf(b)); {
	case ka == KindLong && kb == KindDouble, ka == KindList && kb == KindSet,
		ka == KindNil && (kb == KindBytes || kb == KindList || kb == KindMap):
		return convertible
	}
	return different
}

func relateAll(xs, ys []any) (r relation) {
	for i := 0; i < len(xs) && r != different; i++ {
		r = max(r, relate(xs[i], ys[i]))
	}
	return r
}

func relateRecords(x, y *Record) relation {
	switch {
	case x == y:
		return same
	case x.t.Name != y.t.Name:
		return different
	case TypeOf(x) == TypeOf(y):
		if r := relateAll(x.vals, y.vals); r != convertible {
			return r
		}
	default:
		for i, key := range x.t.Fields { // avoids most conversions
			if v, ok := y.field(key); ok && key != BinaryField && relate(x.vals[i], v) == different {
				return different
			}
		}
	}
	for _, t := range registeredTypes(x.t.Name) {
		p, q := Through(x, t), Through(y, t)
		if p != nil && q != nil && TypeOf(p) == TypeOf(q) && relateAll(p.vals, q.vals) == same {
			return same
		}
	}
	return different
}

// Through converts a record to the Go type t and back. It returns nil if t cannot hold all of the record's fields.
func Through(r *Record, t reflect.Type) *Record {
	if t.Kind() != reflect.Struct {
		return nil
	}
	p := planOf(t)
	layout := cmp.Or(p.withBinary, p.record)
	if slices.ContainsFunc(r.t.Fields, func(key string) bool { return layout.Index(key) < 0 }) {
		return nil
	}
	g, err := ToType(r, t)
	if err != nil {
		return nil
	}
	v, _ := From(g.Interface()) // nil after an error
	out, _ := v.(*Record)
	return out
}

// Current returns the values with the fields that their structs have now. It returns vs itself unless they may contain
// several versions of a struct. Operations that sort values to find equal ones use it, because Compare distinguishes
// the versions.
func Current(vs []any) []any {
	var found versions
	if !slices.ContainsFunc(vs, func(v any) bool { return found.differ(v, fieldPart{}) }) {
		return vs
	}
	return currentAll(vs, registeredTypes)
}

// A fieldPart is a field of a struct, or a part of the collections in that field. Its record is "" outside of records.
type fieldPart struct {
	record string
	field  int
	// path has a digit for each step into a collection: 1 for an element or a value, and 2 for a key.
	path uint64
}

// versions remembers the first form that was seen of each struct, and the first kind of each fieldPart.
type versions struct {
	types map[string]*RecordType
	kinds map[fieldPart]Kind
}

// differ reports whether v contains a record or a kind that differs from an earlier one.
func (s *versions) differ(v any, at fieldPart) bool {
	if at.record != "" {
		if first, seen := s.kinds[at]; seen && first != KindOf(v) {
			return true
		}
		s.kinds[at] = KindOf(v)
	}
	elems, entries := Parts(v)
	if r, ok := v.(*Record); ok {
		if s.types == nil {
			s.types, s.kinds = map[string]*RecordType{}, map[fieldPart]Kind{}
		}
		first := cmp.Or(s.types[r.t.Name], TypeOf(r))
		s.types[r.t.Name] = first
		for i, e := range elems {
			if first != TypeOf(r) || s.differ(e, fieldPart{record: r.t.Name, field: i}) {
				return true
			}
		}
		return first != TypeOf(r)
	}
	inside, key := at, at
	inside.path, key.path = 3*at.path+1, 3*at.path+2
	return slices.ContainsFunc(elems, func(e any) bool { return s.differ(e, inside) }) ||
		slices.ContainsFunc(entries, func(e Entry) bool { return s.differ(e.K, key) || s.differ(e.V, inside) })
}

func currentAll(vs []any, structs func(name string) []reflect.Type) []any {
	out := make([]any, len(vs))
	for i, v := range vs {
		out[i] = current(v, structs)
	}
	return out
}

func current(v any, structs func(name string) []reflect.Type) any {
	switch v := v.(type) {
	case *List:
		return NewList(currentAll(ElemsOf(v), structs)...)
	case *Map:
		entries := slices.Clone(v.entries())
		for i := range entries {
			entries[i].V = current(entries[i].V, structs)
		}
		return NewMap(entries...)
	case *Record:
		for _, t := range structs(v.t.Name) {
			if r := Through(v, t); r != nil {
				v = r
				break
			}
		}
		return NewRecord(TypeOf(v), currentAll(v.vals, structs)...) // a field of type any keeps its stored form
	}
	return v
}

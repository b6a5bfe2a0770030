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
					return different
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
		p, q := x.through(t), y.through(t)
		if p != nil && q != nil && TypeOf(p) == TypeOf(q) && relateAll(p.vals, q.vals) == same {
			return same
		}
	}
	return different
}

// through converts the record to the Go type t and back. It returns nil if t cannot hold all of the record's fields.
func (r *Record) through(t reflect.Type) *Record {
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
	var seen map[string]*Record
	var mixed func(v any) bool
	mixed = func(v any) bool {
		if r, ok := v.(*Record); ok {
			if seen == nil {
				seen = map[string]*Record{}
			}
			first := cmp.Or(seen[r.t.Name], r)
			seen[r.t.Name] = first
			if TypeOf(first) != TypeOf(r) ||
				!slices.EqualFunc(first.vals, r.vals, func(a, b any) bool { return KindOf(a) == KindOf(b) }) {
				return true
			}
		}
		elems, _ := Parts(v)
		return slices.ContainsFunc(elems, mixed)
	}
	if !slices.ContainsFunc(vs, mixed) {
		return vs
	}
	return currentAll(vs)
}

func currentAll(vs []any) []any {
	out := slices.Clone(vs)
	for i, v := range vs {
		switch v := v.(type) {
		case *List:
			out[i] = NewList(currentAll(ElemsOf(v))...)
		case *Record:
			for _, t := range registeredTypes(v.t.Name) {
				if r := v.through(t); r != nil {
					out[i] = r
					break
				}
			}
		}
	}
	return out
}

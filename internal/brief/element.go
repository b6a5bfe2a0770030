package brief

import (
	"iter"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// An Element is a part of a collection or record. Key is a map's key, a field's name or a list's index. The element of
// a set is both Key and Value.
type Element struct{ Key, Value any }

// IsLeaf reports whether v is not a collection or a record. The placeholder for a shortened value is also a leaf.
func IsLeaf(v any) bool {
	switch v.(type) {
	case *value.Map, *value.Set, *value.List, *value.Record:
		_, _, isShortened := value.AsShortened(v)
		return isShortened
	}
	return true
}

// IsEmpty reports whether v is a collection without elements.
func IsEmpty(v any) bool { return !IsLeaf(v) && Len(v) == 0 }

// SameKind reports whether a and b can be compared element by element: they are collections of the same kind, or
// records of the same type.
func SameKind(a, b any) bool {
	if IsLeaf(a) || value.KindOf(a) != value.KindOf(b) {
		return false
	}
	r, isRecord := a.(*value.Record)
	return !isRecord || value.TypeOf(r) == value.TypeOf(b.(*value.Record))
}

// Len returns the number of elements in a collection, or of fields in a record.
func Len(v any) int {
	switch v := v.(type) {
	case *value.Record:
		return len(value.TypeOf(v).Fields)
	case interface{ Len() int }:
		return v.Len()
	}
	return 0
}

// Elements returns the elements of v in order.
func Elements(v any) iter.Seq[Element] {
	return func(yield func(Element) bool) {
		switch v := v.(type) {
		case *value.Map:
			v.All()(func(k, e any) bool { return yield(Element{k, e}) })
		case *value.Set:
			v.All()(func(e any) bool { return yield(Element{e, e}) })
		case *value.List:
			for i := range v.Len() {
				if !yield(Element{int64(i), v.At(i)}) {
					return
				}
			}
		case *value.Record:
			for i, name := range value.TypeOf(v).Fields {
				if !yield(Element{name, v.At(i)}) {
					return
				}
			}
		}
	}
}

// First returns the first n elements of v.
func First(v any, n int) []Element {
	first := make([]Element, 0, max(0, min(n, Len(v))))
	for e := range Elements(v) {
		if len(first) >= n {
			break
		}
		first = append(first, e)
	}
	return first
}

// At returns the value under some keys within v, and whether it exists.
func At(v any, keys ...any) (any, bool) {
	for _, key := range keys {
		found := false
		switch in := v.(type) {
		case *value.Map:
			v, found = in.Get(key)
		case *value.Set:
			v, found = key, in.Has(key)
		case *value.List:
			if i, ok := key.(int64); ok && 0 <= i && i < int64(in.Len()) {
				v, found = in.At(int(i)), true
			}
		case *value.Record:
			if name, ok := key.(string); ok {
				v, found = in.Field(name)
			}
		}
		if !found {
			return nil, false
		}
	}
	return v, true
}

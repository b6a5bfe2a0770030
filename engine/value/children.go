package value

import (
	"iter"
	"slices"
)

// Children iterates over the values directly inside v: the elements of a List or Set, the fields of a Record, or each
// key of a Map followed by its value. The caller must not modify a []byte among them.
func Children(v any) iter.Seq[any] {
	return func(yield func(any) bool) {
		switch v := v.(type) {
		case *List:
			v.All()(yield)
		case *Set:
			v.All()(yield)
		case *Map:
			v.All()(func(k, e any) bool { return yield(k) && yield(e) })
		case *Record:
			slices.Values(v.vals)(yield)
		}
	}
}

// ReplaceChildren returns v with each of its Children replaced by the result of f.
func ReplaceChildren(v any, f func(child any) any) any {
	var children []any
	for child := range Children(v) {
		children = append(children, f(child))
	}
	switch v := v.(type) {
	case *List:
		return NewList(children...)
	case *Set:
		return NewSet(children...)
	case *Map:
		return MapOf(children...)
	case *Record:
		return NewRecord(TypeOf(v), children...)
	}
	return v
}

// Elements returns the elements of a List or Set, and nil for any other value. The caller must not modify the result.
func Elements(v any) []any {
	switch v := v.(type) {
	case *List:
		return ElemsOf(v)
	case *Set:
		return slices.Collect(v.All())
	}
	return nil
}

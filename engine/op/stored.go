package op

import (
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// The operations that Look get a structure that is stored element by element as it is. They read
// a row or two of it, never all.

// storedEnd returns the first or last element, of a map its entry as a pair; ok is false when
// there is none.
func storedEnd(s path.Struct, last bool) (v any, ok bool, err error) {
	err = s.Scan(path.Bounds{}, last, func(k, e any) (bool, error) {
		ok = true
		switch s.Shape() {
		case path.ShapeList:
			var err error
			v, err = storedElem(s, e)
			return false, err
		case path.ShapeSet:
			v = k
			return false, nil
		}
		e, err := path.AsValue(e)
		v = value.NewList(k, e)
		return false, err
	})
	return v, ok, err
}

// storedGet returns what is at a key; of a set the element itself.
func storedGet(s path.Struct, k any) (v any, ok bool, err error) {
	if value.KindOf(k) == value.KindNone {
		return nil, false, nil
	}
	if s.Shape() == path.ShapeSet {
		ok, err := s.Has(k)
		return k, ok, err
	}
	v, ok, err = s.Get(k)
	if inner, isStruct := v.(path.Struct); isStruct && err == nil {
		if ok, err = inner.Present(); err == nil {
			v, err = storedElem(s, v)
		}
	}
	return v, ok, err
}

// storedElem returns an element of s as the result of an operation. The element of a reference may be bound to a
// variable; that of another structure stays in its path.
func storedElem(s path.Struct, e any) (any, error) {
	if _, ok := s.(value.Reference); ok {
		return path.AsValue(e)
	}
	return e, nil
}

// storedElems returns up to n elements in order, of a map its entries as pairs.
func storedElems(s path.Struct, n int) (es []any, err error) {
	if n == 0 {
		return nil, nil
	}
	err = s.Scan(path.Bounds{}, false, func(k, e any) (bool, error) {
		e, err := path.AsValue(e)
		switch s.Shape() {
		case path.ShapeSet:
			e = k
		case path.ShapeMap, path.ShapeFields:
			e = value.NewList(k, e)
		}
		es = append(es, e)
		return err == nil && len(es) < n, err
	})
	return es, err
}

// storedHas asks for a key of a map, or an element of a set or list.
func storedHas(s path.Struct, v any) (bool, error) {
	if value.KindOf(v) == value.KindNone {
		return false, nil
	}
	if s.Shape() != path.ShapeList {
		return s.Has(v)
	}
	found := false
	err := s.Scan(path.Bounds{}, false, func(_, e any) (more bool, err error) {
		found, err = path.Equal(e, v)
		return !found && err == nil, err
	})
	return found, err
}

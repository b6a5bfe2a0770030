package path

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file writes values that contain stored collections. Such a collection is read lazily, so a write can destroy it
// before it has been copied. Code that makes several writes therefore calls detach on all new values before the first.

// A Handle is a reference to a stored collection. It identifies the collection by its location, so a write can change
// which elements it refers to.
type Handle interface {
	value.Reference
	// Fresh reports whether a transform created the reference, and nothing has been written to its partition since.
	Fresh() bool
	// CheckCurrent returns an error if the collection has been deleted, replaced or moved.
	CheckCurrent() error
}

// checkNewValue returns an error if the new value v is to be stored, and refers to a collection that is gone.
func (e *Env) checkNewValue(v any) error {
	if !e.stores || value.ReferenceIn(v) == nil {
		return nil
	}
	return checkHandles(v)
}

func checkHandles(v any) error {
	if h, ok := v.(Handle); ok && !h.Fresh() {
		return h.CheckCurrent()
	}
	for child := range value.Children(v) {
		if value.ReferenceIn(child) == nil {
			continue
		}
		if err := checkHandles(child); err != nil {
			return err
		}
	}
	return nil
}

// Refill replaces the elements of the stored collection s with those of the in-memory collection v. If v[k] is just a
// reference to s[k], that entry is not rewritten.
//
// ok is false if v and s are different kinds of collection, or if s is a set.
func Refill(s Struct, v any) (ok bool, err error) {
	if !canRefill(s, v) {
		return false, nil
	}
	var keys, elems []any
	err = s.Scan(Bounds{}, false, func(k, e any) (bool, error) {
		keys, elems = append(keys, k), append(elems, e)
		return true, nil
	})
	if err != nil {
		return true, err
	}
	m, isMap := v.(*value.Map)
	if !isMap {
		return true, putStoredList(s, elems, value.ElemsOf(v.(*value.List)))
	}
	m, err = detachEntries(s, m)
	if err != nil {
		return true, err
	}
	for _, k := range keys {
		if err == nil && !m.Has(k) {
			err = s.Delete(k)
		}
	}
	for k, e := range m.All() {
		if err == nil {
			err = s.Put(k, e)
		}
	}
	return true, err
}

func canRefill(s Struct, v any) bool {
	return value.KindOf(v) == kinds[s.Shape()] && s.Shape() != ShapeSet
}

// detach prepares x to be written to s[k]. In the result, every stored collection is at its own location, so the result
// does not depend on writes to other locations.
//
// A stored collection cannot move. If x contains one from another location, detach copies it if it is to be part of a
// list that is not subindexed, and otherwise returns an error.
func detach(s Struct, k, x any) (any, error) {
	if !containsStruct(x) || s.Shape() == ShapeSet {
		return x, nil
	}
	if _, ok := s.(*draft); ok { // nothing stored changes until applyToBase
		return nilIfAbsent(x)
	}
	old, _, err := s.Get(k)
	if err != nil {
		return nil, err
	}
	place, hasPlace := old.(Struct)
	d, isDraft := x.(*draft)
	stored, isStruct := x.(Struct)
	switch {
	case hasPlace && isDraft && d.base != nil && place.Is(d.base):
		detached := *d
		detached.elems, err = detachEntries(place, d.elems)
		return &detached, err
	case hasPlace && isStruct && place.Is(stored):
		return x, nil
	case declaredPlain(s) && s.Shape() == ShapeList:
		if ok, err := isInPlace(s, k, x); ok || err != nil {
			return x, err
		}
		return copyOf(x)
	case isDraft && d.base == nil:
		if plain, err := d.Value(); err == nil {
			return plain, nil
		}
	case isStruct:
		if exists, err := stored.Present(); err != nil || !exists {
			return nil, err
		}
	case hasPlace && canRefill(place, x):
		if m, ok := x.(*value.Map); ok {
			return detachEntries(place, m)
		}
		elems, err := detachElems(place, value.ElemsOf(x.(*value.List)))
		return value.NewList(elems...), err
	default:
		return nil, value.CheckPortable(x)
	}
	return x, s.Put(k, x) // fails, with an error that names the location
}

// detachInserted is like detach, for an element that is inserted into the list s. Such an element is not written back,
// even if it refers to its new index.
func detachInserted(s Struct, i int64, x any) (any, error) {
	if declaredPlain(s) {
		return copyOf(x)
	}
	return detach(s, i, x)
}

// copyOf is like Contents, for a value that is to be written to another location. It refuses a reference that is not
// fresh, because the original elements may be gone.
func copyOf(v any) (any, error) {
	source := v
	if d, ok := v.(*draft); ok {
		source = d.base
	}
	if h, ok := source.(Handle); ok && !h.Fresh() {
		return nil, value.CheckPortable(h)
	}
	return readNested(v, copyOf)
}

// detachEntries applies detach to the values of m, which are to be written to the same keys of s.
func detachEntries(s Struct, m *value.Map) (*value.Map, error) {
	out := m
	for k, x := range m.All() {
		if !containsStruct(x) {
			continue
		}
		x, err := detach(s, k, x)
		if err != nil {
			return nil, err
		}
		out = out.Set(k, x)
	}
	return out, nil
}

// detachElems applies detach to xs, which are to be the elements of the list s.
func detachElems(s Struct, xs []any) ([]any, error) {
	if !slices.ContainsFunc(xs, containsStruct) {
		return xs, nil
	}
	out := make([]any, len(xs))
	for i, x := range xs {
		var err error
		if out[i], err = detach(s, int64(i), x); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// isInPlace reports whether writing x to s[k] leaves every Struct in x where it is already stored. For example, this is
// true if x was read from s[k].
func isInPlace(s Struct, k, x any) (bool, error) {
	if !containsStruct(x) {
		return true, nil
	}
	old, _, err := s.Get(k)
	place, ok := old.(Struct)
	if err != nil || !ok {
		return false, err
	}
	switch x := x.(type) {
	case *draft:
		return x.base != nil && place.Is(x.base), nil
	case Struct:
		return place.Is(x), nil
	}
	err = each(at{}, x, false, anyColl, func(k, e any) (more bool, err error) {
		ok, err = isInPlace(place, k, e)
		return ok, err
	})
	return ok, err
}

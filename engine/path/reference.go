package path

import "github.com/ramaworkshop/ramaworkshop/engine/value"

// A Declared is a Struct that belongs to a PState and has a schema.
type Declared interface {
	// Subindexed reports whether the schema declares this structure itself as subindexed. Structures nested inside it
	// do not count. A subindexed structure cannot be read as a single value.
	Subindexed() bool
	// Reference returns a read-only handle to this structure. The handle stays valid after the path has run.
	Reference() value.Reference
}

func isSubindexed(s Struct) bool {
	d, ok := s.(Declared)
	return ok && d.Subindexed()
}

// declaredPlain reports whether s is a PState collection that is not declared as subindexed. Programs can use such a
// collection as an ordinary value, even if it is stored element by element.
func declaredPlain(s Struct) bool {
	d, ok := s.(Declared)
	return ok && !d.Subindexed()
}

// containsStruct reports whether v is a stored collection (a Struct), or contains a reference to one.
func containsStruct(v any) bool { return isStored(v) || value.ReferenceIn(v) != nil }

// AsValue converts a path's result so that it can be bound to a variable. Only a [Struct], which is a collection stored
// element by element, needs conversion.
//
// A Struct that does not exist becomes nil. A subindexed one becomes a value.Reference. Any other becomes a plain
// collection, whose elements are converted recursively.
func AsValue(v any) (any, error) {
	s, ok := v.(Struct)
	if !ok {
		return v, nil
	}
	if d, ok := s.(*draft); ok && isSubindexed(d.base) {
		if d.elems.Len() > 0 {
			// Fail, because a reference to d.base would miss the draft's changes. Here d.Value always returns an error.
			return d.Value()
		}
		s = d.base
	}
	if !isSubindexed(s) {
		return Gather(s, AsValue)
	}
	if exists, err := s.Present(); err != nil || !exists {
		return nil, err
	}
	return s.(Declared).Reference(), nil
}

// argument converts v to a plain value that can be passed to a function. It returns an error if v is a subindexed
// collection.
func argument(v any) (any, error) {
	switch v.(type) {
	case nil, int64, string, float64, bool, *value.Map, *value.List, *value.Set, *value.Record:
		return v, nil
	}
	v, err := AsValue(v)
	if r, ok := v.(value.Reference); ok {
		return nil, r.Unreadable()
	}
	return v, err
}

// isScalar reports whether v is of one of the common types that contain no other values.
func isScalar(v any) bool {
	switch v.(type) {
	case nil, int64, string, float64, bool:
		return true
	}
	return false
}

// result prepares a selected value for the caller. A subindexed collection becomes a value.Reference, which is valid
// only on this task. If e.Portable is set, such a collection is an error instead.
func result(e *Env, v any) (any, error) {
	if isScalar(v) {
		return v, nil
	}
	switch v.(type) {
	case *value.Map, *value.List, *value.Set, *value.Record:
		if !e.Portable {
			return v, nil
		}
	}
	if e.Portable {
		return Portable(v)
	}
	return AsValue(v)
}

// Gather reads s into a plain collection, applying convert to each element. It returns nil if s does not exist.
func Gather(s Struct, convert func(elem any) (any, error)) (any, error) {
	if exists, err := s.Present(); err != nil || !exists {
		return nil, err
	}
	shape := s.Shape()
	var vs []any
	err := s.Scan(Bounds{}, false, func(k, v any) (bool, error) {
		v, err := convert(v)
		if shape != ShapeList {
			vs = append(vs, k)
		}
		if shape != ShapeSet {
			vs = append(vs, v)
		}
		return err == nil, err
	})
	switch {
	case err != nil:
		return nil, err
	case shape == ShapeSet:
		return value.NewSet(vs...), nil
	case shape == ShapeList:
		return value.NewList(vs...), nil
	}
	return value.MapOf(vs...), nil
}

// Contents replaces every reference to PState data in v with the data itself. The result is held in memory, and may be
// very large.
func Contents(v any) (out any, err error) {
	if s, ok := v.(Struct); ok {
		return Gather(s, Contents)
	}
	out = value.ReplaceReferences(v, func(r value.Reference) (in any) {
		if err == nil {
			in, err = Contents(r)
		}
		return in
	})
	return out, err
}

// Equal is like value.Equivalent, but also handles stored collections (see [Struct]), at any depth. It compares them
// by their elements.
func Equal(a, b any) (equal bool, err error) {
	switch b.(type) {
	case int64, string, float64, bool:
		return value.Equal(a, b), nil
	}
	if containsStruct(b) {
		a, b = b, a
	}
	switch {
	case !containsStruct(a):
		return value.Equivalent(a, b), nil
	case same(a, b):
		return true, nil
	}
	if b, err = Contents(b); err != nil {
		return false, err
	}
	if s, ok := a.(Struct); ok {
		return equalStored(s, b)
	}
	if value.KindOf(a) != value.KindOf(b) {
		return false, nil
	}
	a, err = Contents(a)
	return err == nil && value.Equivalent(a, b), err
}

// Refill replaces the elements of the stored collection s with those of the in-memory collection v. If v[k] is just a
// reference to s[k], that entry is not rewritten.
//
// ok is false if v and s are different kinds of collection, or if s is a set.
func Refill(s Struct, v any) (ok bool, err error) {
	if value.KindOf(v) != kinds[s.Shape()] || s.Shape() == ShapeSet {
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

// relocated prepares x to be written at index i of the list s. A Struct cannot move, so if x contains one from another
// location, the result is an in-memory copy of x.
//
// No copy is made for a subindexed list, which rejects the write instead.
func relocated(s Struct, i, x any) (any, error) {
	if !declaredPlain(s) || s.Shape() != ShapeList {
		return x, nil
	}
	if ok, err := isInPlace(s, i, x); ok || err != nil {
		return x, err
	}
	return Contents(x)
}

// relocatedAll applies relocated to each of xs, beginning at index start of s. Call it before writing to s, because a
// write could overwrite a Struct that has yet to be copied.
func relocatedAll(s Struct, start int, xs []any) ([]any, error) {
	if !declaredPlain(s) {
		return xs, nil
	}
	out := make([]any, len(xs))
	for i, x := range xs {
		var err error
		if out[i], err = relocated(s, int64(start+i), x); err != nil {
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

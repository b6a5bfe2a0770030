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
func Contents(v any) (any, error) { return readNested(v, Contents) }

// readNested returns v as a plain value. If v is a Struct, read converts its elements. Otherwise, read converts the
// references in v.
func readNested(v any, read func(any) (any, error)) (out any, err error) {
	if s, ok := v.(Struct); ok {
		return Gather(s, read)
	}
	out = value.ReplaceReferences(v, func(r value.Reference) (in any) {
		if err == nil {
			in, err = read(r)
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

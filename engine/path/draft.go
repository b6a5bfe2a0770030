package path

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// A draft is a mutable collection that exists only in memory. It has two uses.
//
// If the base field is set, the draft collects tentative changes to that stored collection, without writing them.
// Otherwise, the draft is a temporary map or list that can hold stored collections as its elements.
type draft struct {
	shape    Shape
	base     Struct     // the existing structure that the draft overlays, or nil
	elems    *value.Map // overrides the elements of base; a tombstone marks a deleted one
	lenDelta int        // the number of elements that the draft has added, minus those removed
}

var _ Struct = (*draft)(nil)

// tombstone marks an element that was deleted from a draft.
var tombstone any = &struct{ name string }{"gone"}

// draftOf returns a version of v that can be changed without affecting v:
//   - A stored structure is wrapped in a draft, which keeps the changes in memory.
//   - A stored structure that does not exist becomes nil.
//   - A draft is cloned, so that one draft never wraps another.
//   - A plain value is immutable, and is returned as is.
func draftOf(v any) (any, error) {
	if d, ok := v.(*draft); ok {
		return d.clone()
	}
	s, ok := v.(Struct)
	if !ok {
		return v, nil
	}
	if ok, err := s.Present(); err != nil || !ok {
		return nil, err
	}
	return &draft{shape: s.Shape(), base: s, elems: value.EmptyMap}, nil
}

// clone returns a copy of d. Changes to the copy, including its nested structures, do not affect d.
func (d *draft) clone() (any, error) {
	c := *d
	for k, v := range d.elems.All() {
		if !isStored(v) {
			continue
		}
		v, err := draftOf(v)
		if err != nil {
			return nil, err
		}
		c.elems = c.elems.Set(k, v)
	}
	return &c, nil
}

// mapOf returns a map with the entries es. The result is a *value.Map if all values are plain data, and a *draft if any
// value is a stored structure (a Struct).
func mapOf(es []value.Entry) any {
	if !slices.ContainsFunc(es, func(e value.Entry) bool { return isStored(e.V) }) {
		return value.NewMap(es...)
	}
	return &draft{shape: ShapeMap, elems: value.NewMap(es...)}
}

// listFrom returns vs as a *value.List. If vs contains a Struct, which a value.List cannot hold, the result is a *draft
// instead.
func listFrom(vs ...any) any {
	if !slices.ContainsFunc(vs, isStored) {
		return value.NewList(vs...)
	}
	es := make([]value.Entry, len(vs))
	for i, v := range vs {
		es[i] = value.Entry{K: int64(i), V: v}
	}
	return &draft{shape: ShapeList, elems: value.NewMap(es...)}
}

// entriesIn returns the entries of v if it is an in-memory map.
func entriesIn(v any) (m *value.Map, ok bool) {
	switch v := v.(type) {
	case *value.Map:
		return v, true
	case *draft:
		return v.elems, v.shape == ShapeMap && v.base == nil
	}
	return nil, false
}

// elemsIn returns the elements of v if it is an in-memory list.
func elemsIn(v any) (vs []any, ok bool) {
	switch v := v.(type) {
	case *value.List:
		return value.ElemsOf(v), true
	case *draft:
		if v.shape != ShapeList || v.base != nil {
			return nil, false
		}
		for _, x := range v.elems.All() {
			vs = append(vs, x)
		}
		return vs, true
	}
	return nil, false
}

// Shape implements Struct.
func (d *draft) Shape() Shape { return d.shape }

// Present implements Struct.
func (d *draft) Present() (bool, error) { return true, nil }

// Value implements Struct.
func (d *draft) Value() (any, error) {
	if d.base != nil && !declaredPlain(d.base) {
		if v, err := d.base.Value(); err != nil || d.elems.Len() == 0 {
			return v, err
		}
	}
	var es []value.Entry
	err := d.Scan(Bounds{}, false, func(k, v any) (bool, error) {
		v, err := Portable(v)
		es = append(es, value.Entry{K: k, V: v})
		return true, err
	})
	if err != nil || d.shape != ShapeList {
		return value.NewMap(es...), err // every shape but a list becomes a map
	}
	vs := make([]any, len(es))
	for i, e := range es {
		vs[i] = e.V
	}
	return value.NewList(vs...), nil
}

// adoptElem returns the draft's version of v, the element at key k. A Struct gets a draft of its own, so that changing
// it does not affect d.base.
func (d *draft) adoptElem(k, v any) (any, error) {
	if _, ok := v.(Struct); !ok {
		return v, nil
	}
	in, err := draftOf(v)
	if in != nil {
		d.elems = d.elems.Set(k, in)
	}
	return in, err
}

// Get implements Struct.
func (d *draft) Get(k any) (any, bool, error) {
	if v, ok := d.elems.Get(k); ok || d.base == nil {
		if v == tombstone {
			return nil, false, nil
		}
		return v, ok, nil
	}
	v, ok, err := elemAt(d.base, k)
	if err != nil || !ok {
		return nil, false, err
	}
	v, err = d.adoptElem(k, v)
	return v, true, err
}

// Has implements Struct.
func (d *draft) Has(k any) (bool, error) {
	if v, ok := d.elems.Get(k); ok || d.base == nil {
		return ok && v != tombstone, nil
	}
	return d.base.Has(k)
}

// Len implements Struct.
func (d *draft) Len() (int, error) {
	if d.base == nil {
		return d.elems.Len(), nil
	}
	n, err := d.base.Len()
	return n + d.lenDelta, err
}

// Put implements Struct.
func (d *draft) Put(k, v any) error {
	had, err := d.Has(k)
	if err != nil {
		return err
	}
	if !had {
		if d.shape == ShapeList {
			if n, err := d.Len(); err != nil || k != int64(n) {
				return errcode.OutOfRange.Errorf("index %s is out of range for a List of length %d", value.Brief(k), n)
			}
		}
		d.lenDelta++
	}
	d.elems = d.elems.Set(k, v)
	return nil
}

// Delete implements Struct.
func (d *draft) Delete(k any) error {
	had, err := d.Has(k)
	if err != nil || !had {
		return err
	}
	if d.shape == ShapeList { // shift the later elements down
		n, err := d.Len()
		for i := k.(int64); err == nil && i < int64(n)-1; i++ {
			var next any
			if next, _, err = d.Get(i + 1); err == nil {
				d.elems = d.elems.Set(i, next)
			}
		}
		if err != nil {
			return err
		}
		k = int64(n) - 1
	}
	d.lenDelta--
	if d.base == nil {
		d.elems = d.elems.Delete(k)
	} else {
		d.elems = d.elems.Set(k, tombstone)
	}
	return nil
}

// Scan implements Struct. It merges the elements of base with the draft's changes, in order.
func (d *draft) Scan(b Bounds, backward bool, visit func(k, v any) (bool, error)) error {
	var overrides []value.Entry
	err := scan(d.elems, b, backward, func(k, v any) (bool, error) {
		overrides = append(overrides, value.Entry{K: k, V: v})
		return true, nil
	})
	if err != nil {
		return err
	}
	more := true
	// Merge two sorted sequences: the original entries (d.base) and the draft's changes (overrides).
	//
	// visitOverrides visits the changes up to and including key k, or all remaining changes if toEnd is true. It
	// reports whether k itself was changed, in which case the caller must skip the original entry.
	visitOverrides := func(k any, toEnd bool) (overridden bool, err error) {
		for len(overrides) > 0 && more && !overridden {
			c := -1
			if !toEnd {
				c = value.Compare(overrides[0].K, k)
			}
			if backward && !toEnd {
				c = -c
			}
			if c > 0 {
				break
			}
			e := overrides[0]
			overrides, overridden = overrides[1:], c == 0
			if e.V != tombstone {
				if more, err = visit(e.K, e.V); err != nil {
					return overridden, err
				}
			}
		}
		return overridden, nil
	}
	if d.base != nil {
		err = d.base.Scan(b, backward, func(k, v any) (bool, error) {
			overridden, err := visitOverrides(k, false)
			if err == nil && more && !overridden {
				if v, err = d.adoptElem(k, v); err == nil {
					more, err = visit(k, v)
				}
			}
			return more, err
		})
	}
	if err == nil {
		_, err = visitOverrides(nil, true)
	}
	return err
}

// Clear implements Struct.
func (d *draft) Clear() error {
	var ks []any
	err := d.Scan(Bounds{}, true, func(k, _ any) (bool, error) {
		ks = append(ks, k)
		return true, nil
	})
	for _, k := range ks {
		if err == nil {
			err = d.Delete(k)
		}
	}
	return err
}

// applyToBase applies the draft's changes to its base.
func (d *draft) applyToBase() error {
	elems, err := detachEntries(d.base, d.elems)
	if err != nil {
		return err
	}
	var deletes []any
	for k, v := range elems.All() {
		if v == tombstone {
			deletes = append(deletes, k)
		} else if err := keepAt(d.base, k, v); err != nil {
			return err
		}
	}
	// Delete in reverse order, so that the remaining list indexes stay valid.
	for i := len(deletes) - 1; i >= 0; i-- {
		if err := d.base.Delete(deletes[i]); err != nil {
			return err
		}
	}
	return nil
}

// keepAt sets s[k] to v. If v is a draft of s[k], the draft's changes are applied in place.
func keepAt(s Struct, k, v any) error {
	if in, ok := v.(*draft); ok {
		old, _, err := s.Get(k)
		if err != nil {
			return err
		}
		if v, err = in.settle(old); err != nil || same(old, v) {
			return err
		}
	}
	if s.Shape() == ShapeSet {
		v = nil
	}
	return s.Put(k, v)
}

// settle returns the value to store when d replaces old.
//
// If d is a draft of old, settle applies the changes and returns old. If d has no base, settle tries to return a plain
// value. Otherwise it returns d, which may be impossible to store.
func (d *draft) settle(old any) (any, error) {
	if s, ok := old.(Struct); ok && d.base != nil && s.Is(d.base) {
		return old, d.applyToBase()
	}
	if d.base == nil {
		if x, err := d.Value(); err == nil {
			return x, nil
		}
	}
	return d, nil
}

// dealtTo returns the value to store when a Subselect replaces old with d.
//
// A plain collection cannot hold a draft. If old is a plain value, it may be inside such a collection, so dealtTo
// converts d to a plain value too.
func (d *draft) dealtTo(e *Env, old any) (any, error) {
	if place, ok := old.(*draft); ok && (place.base != nil || d.base == nil) {
		return d.settle(old)
	}
	if !e.stores {
		return Contents(d)
	}
	if d.base != nil && same(old, d.base) && d.elems.Len() == 0 { // an unchanged reference returns to its place
		return old, nil
	}
	return copyOf(d)
}

// Is implements Struct.
func (d *draft) Is(s Struct) bool { return s == Struct(d) }

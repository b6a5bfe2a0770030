package path

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// draft is a structure in memory, changed in place as every Struct and stored nowhere: a part of a stored
// one whose elements are structures themselves, or a stored one with changes that may never be kept.
type draft struct {
	shape Shape
	base  Struct     // what it begins with, which exists; nil for nothing
	elems *value.Map // what is there instead: elements, and gone for those that were removed
	more  int        // how many elements it has more than base
}

var _ Struct = (*draft)(nil)

// gone stands for an element that a draft no longer has.
var gone any = &struct{ name string }{"gone"}

// draftOf returns a stored structure to change without a trace, nil for one that does not exist. The draft of a draft
// is a copy, so the base of a draft is never another draft.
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

// clone returns a copy of d that shares no changeable structure with it.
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

// mapOf makes a map of entries, of which some may be stored structures.
func mapOf(es []value.Entry) any {
	if !slices.ContainsFunc(es, func(e value.Entry) bool { return isStored(e.V) }) {
		return value.NewMap(es...)
	}
	return &draft{shape: ShapeMap, elems: value.NewMap(es...)}
}

// listFrom makes a list of elements, of which some may be stored structures.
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

// entriesIn returns the entries of a map in memory, ok false for anything else.
func entriesIn(v any) (m *value.Map, ok bool) {
	switch v := v.(type) {
	case *value.Map:
		return v, true
	case *draft:
		return v.elems, v.shape == ShapeMap && v.base == nil
	}
	return nil, false
}

// elemsIn returns the elements of a list in memory, ok false for anything else.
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
		return value.NewMap(es...), err // what is one value of the others is a map
	}
	vs := make([]any, len(es))
	for i, e := range es {
		vs[i] = e.V
	}
	return value.NewList(vs...), nil
}

// own returns an element of base as one of the draft.
func (d *draft) own(k, v any) (any, error) {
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
		if v == gone {
			return nil, false, nil
		}
		return v, ok, nil
	}
	v, ok, err := elemAt(d.base, k)
	if err != nil || !ok {
		return nil, false, err
	}
	v, err = d.own(k, v)
	return v, true, err
}

// Has implements Struct.
func (d *draft) Has(k any) (bool, error) {
	if v, ok := d.elems.Get(k); ok || d.base == nil {
		return ok && v != gone, nil
	}
	return d.base.Has(k)
}

// Len implements Struct.
func (d *draft) Len() (int, error) {
	if d.base == nil {
		return d.elems.Len(), nil
	}
	n, err := d.base.Len()
	return n + d.more, err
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
				return fmt.Errorf("index %s is out of range for a List of length %d", value.Brief(k), n)
			}
		}
		d.more++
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
	if d.shape == ShapeList { // those behind it move up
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
	d.more--
	if d.base == nil {
		d.elems = d.elems.Delete(k)
	} else {
		d.elems = d.elems.Set(k, gone)
	}
	return nil
}

// Scan implements Struct: the elements of base and those instead of them, in order.
func (d *draft) Scan(b Bounds, backward bool, visit func(k, v any) (bool, error)) error {
	var own []value.Entry
	err := scan(d.elems, b, backward, func(k, v any) (bool, error) {
		own = append(own, value.Entry{K: k, V: v})
		return true, nil
	})
	if err != nil {
		return err
	}
	more := true
	// step visits the own elements up to k, and reports whether that is one of them.
	step := func(k any, all bool) (at bool, err error) {
		for len(own) > 0 && more && !at {
			c := -1
			if !all {
				c = value.Compare(own[0].K, k)
			}
			if backward && !all {
				c = -c
			}
			if c > 0 {
				break
			}
			e := own[0]
			own, at = own[1:], c == 0
			if e.V != gone {
				if more, err = visit(e.K, e.V); err != nil {
					return at, err
				}
			}
		}
		return at, nil
	}
	if d.base != nil {
		err = d.base.Scan(b, backward, func(k, v any) (bool, error) {
			at, err := step(k, false)
			if err == nil && more && !at {
				if v, err = d.own(k, v); err == nil {
					more, err = visit(k, v)
				}
			}
			return more, err
		})
	}
	if err == nil {
		_, err = step(nil, true)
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

// keep makes the changes to what the draft begins with.
func (d *draft) keep() error {
	var without []any
	var with []value.Entry
	for k, v := range d.elems.All() {
		if v == gone {
			without = append(without, k)
			continue
		}
		v, err := relocated(d.base, k, v)
		if err != nil {
			return err
		}
		with = append(with, value.Entry{K: k, V: v})
	}
	for _, e := range with {
		if err := keepAt(d.base, e.K, e.V); err != nil {
			return err
		}
	}
	for i := len(without) - 1; i >= 0; i-- { // of a list from its end
		if err := d.base.Delete(without[i]); err != nil {
			return err
		}
	}
	return nil
}

// keepAt puts an element of a draft where it belongs.
func keepAt(s Struct, k, v any) error {
	if in, ok := v.(*draft); ok {
		was, _, err := s.Get(k)
		if err != nil {
			return err
		}
		if v, err = in.settle(was); err != nil || same(was, v) {
			return err
		}
	}
	if s.Shape() == ShapeSet {
		v = nil
	}
	return s.Put(k, v)
}

// settle returns what a draft leaves at a place where v is: a draft of v changes v; one that is no more
// than a value is that; and another one is for the structure around v to take or to refuse.
func (d *draft) settle(v any) (any, error) {
	if s, ok := v.(Struct); ok && d.base != nil && s.Is(d.base) {
		return v, d.keep()
	}
	if d.base == nil {
		if x, err := d.Value(); err == nil {
			return x, nil
		}
	}
	return d, nil
}

// dealtTo returns what d leaves where a Subselect deals it to the place of v. Only the place of a structure can hold
// one: around any other value there may be a plain collection, so that place gets the contents of d.
func (d *draft) dealtTo(v any) (any, error) {
	if place, ok := v.(*draft); ok && (place.base != nil || d.base == nil) {
		return d.settle(v)
	}
	return Contents(d)
}

// Is implements Struct.
func (d *draft) Is(s Struct) bool { return s == Struct(d) }

package rama_test

import (
	"cmp"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// shape describes a randomly generated schema, or a nested part of one. The path generator uses shapes to choose
// navigators that fit the data.
type shape struct {
	kind    form
	indexed bool // whether the collection is subindexed
	noSize  bool
	elem    *shape
	fields  map[string]*shape
}

type form string

const (
	leaf      form = "leaf"
	mapKind   form = "map"
	setKind   form = "set"
	listKind  form = "list"
	fixedKind form = "fixed"
	pairKind  form = "pair" // a key-value pair
)

var (
	aLeaf    = &shape{kind: leaf}
	anything = &shape{kind: leaf, indexed: true} // any value, including a stored structure
)

// schema converts the shape to a Schema.
func (s *shape) schema() Schema {
	var c CollSchema
	switch s.kind {
	case mapKind:
		c = MapSchema(Object, s.elem.schema())
	case setKind:
		c = SetSchema(Object)
	case listKind:
		c = ListSchema(s.elem.schema())
	case fixedKind:
		f := FixedKeys{}
		for k, e := range s.fields {
			f[k] = e.schema()
		}
		return f
	default:
		return Object
	}
	if s.indexed {
		c = c.Subindexed()
	}
	if s.noSize {
		c = c.WithoutSize()
	}
	return c
}

// top generates a random top-level shape for a PState.
func (d drawer) top() *shape {
	s := d.shape(3, true)
	for s.kind != mapKind && s.kind != fixedKind {
		s = &shape{kind: mapKind, elem: s}
	}
	if s.indexed, s.noSize = false, false; s.kind == mapKind && d.n(3) == 0 {
		s = &shape{kind: fixedKind, fields: map[string]*shape{"a": s, "b": aLeaf}}
		s.fields["a"].indexed = true
	}
	return s
}

// shape generates a random schema shape, nested at most depth levels.
func (d drawer) shape(depth int, allowSubindexed bool) *shape {
	if depth == 0 {
		return aLeaf
	}
	s := &shape{kind: []form{mapKind, mapKind, listKind, setKind, fixedKind, fixedKind, leaf}[d.n(6)]}
	if s.kind != leaf && s.kind != fixedKind && allowSubindexed {
		s.indexed = d.n(3) > 0
		s.noSize = s.indexed && d.n(3) == 0
	}
	switch s.kind {
	case mapKind, listKind:
		s.elem = d.shape(depth-1, allowSubindexed)
	case setKind:
		s.elem = aLeaf
	case fixedKind:
		s.fields = map[string]*shape{"a": d.shape(depth-1, allowSubindexed), "b": d.shape(depth-1, allowSubindexed)}
	}
	return s
}

// fitting generates a random value that matches s.
func (d drawer) fitting(s *shape) any {
	if s.kind != leaf && d.n(9) == 0 {
		return nil
	}
	n := d.n(3)
	switch s.kind {
	case mapKind:
		m := M{}
		for range n {
			m[d.key()] = d.fitting(s.elem)
		}
		return m
	case setKind:
		out := Set{}
		for range n {
			out = append(out, d.key())
		}
		return out
	case listKind:
		out := L{}
		for range n {
			out = append(out, d.fitting(s.elem))
		}
		return out
	case fixedKind:
		m := M{}
		for _, k := range []string{"a", "b"} {
			if d.n(3) > 0 {
				m[k] = d.fitting(s.fields[k])
			}
		}
		return m
	case pairKind:
		return L{d.key(), d.fitting(s.elem)}
	}
	return d.value(d.n(1))
}

// atTop returns the value that a PState should hold after its top level is set to v. At the top level, a nil map
// becomes an empty map, and nil fields are never dropped.
func (s *shape) atTop(v any) any {
	m, _ := v.(*value.Map)
	if s.kind != fixedKind {
		return s.roundTrip(cmp.Or(m, value.EmptyMap))
	}
	out := value.EmptyMap
	for k, e := range m.All() {
		out = out.Set(k, s.fields[k.(string)].roundTrip(e))
	}
	return out
}

// roundTrip predicts the result of writing v below the top level of a PState and reading it back. The round trip drops
// any subindexed FixedKeys field that is nil.
func (s *shape) roundTrip(v any) any {
	switch c := v.(type) {
	case *value.Map:
		for k, e := range c.All() {
			in := s.elem
			if s.kind == fixedKind {
				name, _ := k.(string)
				in = s.fields[name]
			}
			if in == nil {
				continue
			}
			if c = c.Set(k, in.roundTrip(e)); s.kind == fixedKind && in.indexed && e == nil {
				c = c.Delete(k)
			}
		}
		return c
	case *value.List:
		if s.kind != listKind {
			return v
		}
		var out []any
		for e := range c.All() {
			out = append(out, s.elem.roundTrip(e))
		}
		return value.NewList(out...)
	}
	return v
}

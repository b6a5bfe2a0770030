package review

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// leaf is a scalar in a PState or a result, or an element of a set or list. It has neither a task nor a list index,
// because both may differ between correct runs.
type leaf struct {
	object
	path    []any
	v       any
	element bool
}

// place returns, for example, $$balances["ana"].
func (l leaf) place() string {
	s := l.name
	for _, k := range l.path {
		s += "[" + show(k) + "]"
	}
	return s
}

// appendLeaves adds the leaves of l.v to out. nil and empty collections have none.
func appendLeaves(out []leaf, l leaf) []leaf {
	if l.element {
		return append(out, l)
	}
	switch v := l.v.(type) {
	case nil:
	case *value.Record:
		l.v = v.Map()
		return appendLeaves(out, l)
	case *value.Map:
		for k, x := range v.All() {
			out = appendLeaves(out, leaf{l.object, append(slices.Clip(l.path), k), x, false})
		}
	case *value.Set:
		for x := range v.All() {
			out = append(out, leaf{l.object, l.path, x, true})
		}
	case *value.List:
		for x := range v.All() {
			out = append(out, leaf{l.object, l.path, x, true})
		}
	default:
		out = append(out, l)
	}
	return out
}

// saveState sets p.final to the contents of all PStates, except for the counters of IDs.
func (p *replay) saveState() {
	p.final = nil
	p.sim.EachThread(func(th *task.Thread) {
		p.err = cmp.Or(p.err, th.Dump(func(def *pstate.Definition, entries []pstate.Entry) {
			if o := (object{th.Program().Name, def.Name}); !slices.Contains(p.r.counters, o) {
				for _, e := range entries {
					p.final = appendLeaves(p.final, storedLeaf(o, def.Schema, e))
				}
			}
		}))
	})
	p.r.work += len(p.final) / 4
}

// storedLeaf converts a row of a PState. It leaves out the sequence numbers of package helpers, which a harmless retry
// can advance.
func storedLeaf(o object, s *pstate.Schema, e pstate.Entry) leaf {
	l := leaf{object: o, v: e.Value}
	for i, k := range e.Path {
		last := i == len(e.Path)-1
		switch {
		case hasFields(s, "elements", "evicted", "last", "positions"), hasFields(s, "last", "queue", "slots"):
			if k != "elements" && k != "queue" || last {
				return leaf{}
			}
			l.element = true
			return l
		case s.Kind == pstate.SetSchema:
			l.v, l.element = k, true
		case s.Kind == pstate.ListSchema:
			l.element = last
		default:
			l.path = append(l.path, k)
		}
		if f := slices.IndexFunc(s.Fields, func(f pstate.Field) bool { return f.Key == k }); f >= 0 {
			s = s.Fields[f].Schema
		} else if s.Elem != nil {
			s = s.Elem
		}
	}
	return l
}

func hasFields(s *pstate.Schema, keys ...string) bool {
	return slices.EqualFunc(s.Fields, keys, func(f pstate.Field, key string) bool { return f.Key == key })
}

// leaves returns the leaves of a call's result.
func (o *outcome) leaves() (out []leaf) {
	of := object{o.module, "result of " + o.shape()}
	if o.err != nil {
		return []leaf{{object: of, path: []any{false}, v: "an error"}}
	}
	for _, v := range o.values {
		out = appendLeaves(out, leaf{object: of, v: v})
	}
	return out
}

// answer describes a call's result.
func (o *outcome) answer() string {
	switch {
	case o.err != nil:
		return "an error (" + value.Cut(o.err.Error(), 300) + ")"
	case len(o.values) == 0:
		return "nothing"
	case len(o.values) == 1:
		return show(o.values[0])
	}
	return show(value.NewList(o.values...))
}

// contrast describes how the result differs from that of the same call in another replay.
func (o *outcome) contrast(want *outcome) string {
	subject := o.String()
	if o.isAppend() {
		subject = "the append of " + subject
	}
	return subject + " returns " + o.answer() + " instead of " + want.answer()
}

// partitions returns the value of a PState on each task.
func (p *replay) partitions(o object) (out []any) {
	p.sim.EachThread(func(th *task.Thread) {
		if th.Program().Name != o.module {
			return
		}
		err := th.DumpOne(o.name, func(def *pstate.Definition, entries []pstate.Entry) {
			var v any
			for _, e := range entries {
				v = inserted(v, def.Schema, e.Path, e.Value)
			}
			p.r.work += 1 + len(entries)/4
			if !def.Global || len(out) == 0 {
				out = append(out, v)
			}
		})
		p.err = cmp.Or(p.err, err)
	})
	return out
}

// inserted returns a copy of the collection in, with v at the given path.
func inserted(in any, s *pstate.Schema, path []any, v any) any {
	if len(path) == 0 {
		return v
	}
	switch s.Kind {
	case pstate.SetSchema:
		if set, ok := in.(*value.Set); ok {
			return set.Add(path[0])
		}
		return value.NewSet(path[0])
	case pstate.ListSchema:
		list, ok := in.(*value.List)
		if !ok {
			list = value.EmptyList
		}
		if i, ok := path[0].(int64); ok && int(i) < list.Len() {
			return list.Set(int(i), inserted(list.At(int(i)), s.Elem, path[1:], v))
		}
		return list.Append(inserted(nil, s.Elem, path[1:], v))
	}
	m, ok := in.(*value.Map)
	if !ok {
		m = value.EmptyMap
	}
	old, _ := m.Get(path[0])
	return m.Set(path[0], inserted(old, child(s, path[0]), path[1:], v))
}

func child(s *pstate.Schema, key any) *pstate.Schema {
	if s == nil {
		return nil
	}
	if i := slices.IndexFunc(s.Fields, func(f pstate.Field) bool { return f.Key == key }); i >= 0 {
		return s.Fields[i].Schema
	}
	return s.Elem
}

// merged combines the values that two tasks have at the same place.
func merged(a, b any) any {
	if a == nil {
		return b
	} else if value.KindOf(a) != value.KindOf(b) {
		return a
	}
	switch x := a.(type) {
	case int64:
		return x + b.(int64)
	case float64:
		return x + b.(float64)
	case *value.List:
		return x.Append(b.(*value.List).Elems()...)
	case *value.Set:
		for e := range b.(*value.Set).All() {
			x = x.Add(e)
		}
		return x
	case *value.Map:
		for k, e := range b.(*value.Map).All() {
			old, _ := x.Get(k)
			x = x.Set(k, merged(old, e))
		}
		return x
	}
	return a
}

package replay

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// Leaf is a scalar in a PState or a result, or an element of a set or list. It has neither a task nor a list index,
// because both may differ between correct runs.
type Leaf struct {
	Object
	Path    []any
	V       any
	Element bool
}

// Place returns, for example, $$balances["ana"].
func (l Leaf) Place() string { return l.place(brief.Value) }

// PrintedPlace is like Place, but spells keys as programs print them.
func (l Leaf) PrintedPlace() string { return l.place(fields.Printed) }

func (l Leaf) place(key func(v any, limit int) string) string {
	s := l.Name
	for _, k := range l.Path {
		s += "[" + key(k, fields.ShownWidth) + "]"
	}
	return s
}

// appendLeaves adds the leaves of l.v to out. nil and empty collections have none.
func appendLeaves(out []Leaf, l Leaf) []Leaf {
	if l.Element {
		return append(out, l)
	}
	switch v := l.V.(type) {
	case nil:
	case *value.Record:
		l.V = v.Map()
		return appendLeaves(out, l)
	case *value.Map:
		for k, x := range v.All() {
			out = appendLeaves(out, Leaf{l.Object, append(slices.Clip(l.Path), k), x, false})
		}
	case *value.Set, *value.List:
		for x := range value.Children(v) {
			out = append(out, Leaf{l.Object, l.Path, x, true})
		}
	default:
		out = append(out, l)
	}
	return out
}

// SaveState sets p.final to the contents of all PStates, except for the counters of IDs.
func (p *Replay) SaveState() {
	p.Final = nil
	p.Sim.EachThread(func(th *task.Thread) {
		p.Err = cmp.Or(p.Err, th.Contents("", func(def *pstate.Definition, c *pstate.Contents) {
			if o := (Object{th.Program().Name, def.Name}); !slices.Contains(p.r.Counters, o) {
				for _, e := range c.Entries {
					p.Final = appendLeaves(p.Final, storedLeaf(o, def.Schema, e))
				}
			}
		}))
	})
	p.r.Work += len(p.Final) / 4
}

// storedLeaf converts a row of a PState. It leaves out the sequence numbers of package helpers, which a harmless retry
// can advance.
func storedLeaf(o Object, s *pstate.Schema, e pstate.Entry) Leaf {
	l := Leaf{Object: o, V: e.Value}
	for i, k := range e.Path {
		last := i == len(e.Path)-1
		switch {
		case hasFields(s, "elements", "evicted", "last", "positions"), hasFields(s, "last", "queue", "slots"):
			if k != "elements" && k != "queue" || last {
				return Leaf{}
			}
			l.Element = true
			return l
		case s.Kind == pstate.SetSchema:
			l.V, l.Element = k, true
		case s.Kind == pstate.ListSchema:
			l.Element = last
		default:
			l.Path = append(l.Path, k)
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

// Leaves returns the leaves of a call's result.
func (o *Outcome) Leaves() (out []Leaf) {
	of := Object{o.Module, "result of " + o.Shape()}
	if o.Err != nil {
		return []Leaf{{Object: of, Path: []any{false}, V: "an error"}}
	}
	for _, v := range o.Values {
		out = appendLeaves(out, Leaf{Object: of, V: v})
	}
	return out
}

// Answer describes a call's result.
func (o *Outcome) Answer() string {
	switch {
	case o.Err != nil:
		return "an error (" + value.Cut(o.Err.Error(), 300) + ")"
	case len(o.Values) == 0:
		return "nothing"
	}
	return fields.Show(o.result())
}

func (o *Outcome) result() any {
	if len(o.Values) == 1 {
		return o.Values[0]
	}
	return value.NewList(o.Values...)
}

// Answers describes two results of a call, so that their difference is visible.
func Answers(a, b *Outcome) (string, string) {
	if cmp.Or(a.Err, b.Err) != nil || min(len(a.Values), len(b.Values)) == 0 {
		return a.Answer(), b.Answer()
	}
	return brief.Pair(a.result(), b.result(), fields.ShownWidth)
}

// Contrast describes how the result differs from that of the same call in another replay.
func (o *Outcome) Contrast(want *Outcome) string {
	subject := o.String()
	if o.IsAppend() {
		subject = "the append of " + subject
	}
	is, wanted := Answers(o, want)
	return subject + " returns " + is + " instead of " + wanted
}

// Partitions returns the value of a PState on each task.
func (p *Replay) Partitions(o Object) (out []any) {
	p.Sim.EachThread(func(th *task.Thread) {
		if th.Program().Name != o.Module {
			return
		}
		err := th.Contents(o.Name, func(def *pstate.Definition, c *pstate.Contents) {
			if c.Derived == nil {
				for _, e := range c.Entries {
					c.Derived = inserted(c.Derived, def.Schema, e.Path, e.Value)
				}
			}
			p.r.Work += 1 + len(c.Entries)/4
			if !def.Global || len(out) == 0 {
				out = append(out, c.Derived)
			}
		})
		p.Err = cmp.Or(p.Err, err)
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
		set, _ := in.(*value.Set)
		return set.Add(path[0])
	case pstate.ListSchema:
		list, _ := in.(*value.List)
		if i, ok := path[0].(int64); ok && int(i) < list.Len() {
			return list.Set(int(i), inserted(list.At(int(i)), s.Elem, path[1:], v))
		}
		return list.Append(inserted(nil, s.Elem, path[1:], v))
	}
	m, _ := in.(*value.Map)
	old, _ := m.Get(path[0])
	return m.Set(path[0], inserted(old, pstate.Child(s, path[0]), path[1:], v))
}

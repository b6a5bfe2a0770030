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

package review

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file derives records from those of Main.

// field is a part of a record. path has the indexes and map keys that lead to it.
type field struct {
	path []any
	name string
	v    any
	// optional is set for an entry of a map.
	optional bool
}

func (f field) isCollection() bool {
	k := value.KindOf(f.v)
	return k == value.KindList || k == value.KindSet || k == value.KindMap || k == value.KindRecord
}

// absent is the value that removes an entry from a map.
type absent struct{}

const maxFields = 24

// fieldsOf returns the parts of a record, outermost first. A list at the top is a tuple.
func fieldsOf(record any) []field {
	all := []field{{v: record}}
	for i := 0; i < len(all) && len(all) <= maxFields; i++ {
		f := all[i]
		add := func(key any, name string, v any, optional bool) {
			all = append(all, field{append(slices.Clip(f.path), key), name, v, optional})
		}
		switch v := f.v.(type) {
		case *value.Record:
			for j, name := range v.Type().Fields {
				add(j, name, v.At(j), false)
			}
		case *value.Map:
			for k, e := range v.All() {
				add(k, value.Text(k), e, true)
			}
		case *value.List:
			for j, e := range v.Elems() {
				if i == 0 {
					add(j, tupleField(j), e, false)
				} else if j < 2 {
					add(j, strings.TrimSuffix(f.name, "s"), e, false)
				}
			}
		}
	}
	if _, isMap := record.(*value.Map); len(all) > 1 || isMap || value.KindOf(record) == value.KindRecord {
		return all[1:]
	}
	return all
}

func replaced(in any, path []any, v any) any {
	if len(path) == 0 {
		return v
	}
	switch in := in.(type) {
	case *value.Record:
		if i, ok := path[0].(int); ok && i < len(in.Type().Fields) {
			return in.SetAt(i, replaced(in.At(i), path[1:], v))
		}
	case *value.List:
		if i, ok := path[0].(int); ok && i < in.Len() {
			return in.Set(i, replaced(in.At(i), path[1:], v))
		}
	case *value.Map:
		if old, ok := in.Get(path[0]); ok && len(path) == 1 && v == (absent{}) {
			return in.Delete(path[0])
		} else if ok {
			return in.Set(path[0], replaced(old, path[1:], v))
		}
	}
	return in
}

// with returns the step with a new value in a field. The step is unchanged if the record's Go type cannot hold it.
func (s step) with(f field, v any) step {
	record := replaced(s.args[0], f.path, v)
	if r, ok := record.(*value.Record); ok {
		if types := value.GoTypes(value.TypeOf(r).Name); len(types) > 0 {
			if _, err := value.ToType(r, types[0]); err != nil {
				return s
			}
		}
	}
	c := *s.call
	c.args = []any{record}
	if s.original == nil {
		s.original = s.call
	}
	s.call, s.made = &c, true
	return s
}

// again returns the step as an additional record.
func (s step) again() step {
	s.join, s.schedule, s.faults, s.made = serially, 0, nil, true
	return s
}

// change is a new value for a field.
type change struct {
	kind    string
	v       any
	unusual bool
}

func (s step) changed(f field, c change) step {
	s = s.with(f, c.v)
	s.kept, s.unusual = f.name, s.unusual || c.unusual
	return s
}

func has(values []any, v any) bool {
	return slices.ContainsFunc(values, func(o any) bool { return value.Equal(o, v) })
}

// fresh returns the nth new value that resembles the value of a field, or nil.
func (g *generator) fresh(f field, n int) any {
	if !g.stated() {
		return nil
	}
	switch v := f.v.(type) {
	case string:
		stem := strings.TrimRight(v, "0123456789")
		number, err := strconv.Atoi(v[len(stem):])
		for i := 1; ; i++ {
			out := fmt.Sprint(v, i+1)
			if err == nil {
				out = fmt.Sprintf("%s%0*d", stem, len(v)-len(stem), number+i)
			}
			if g.inputs[out] {
				continue
			} else if n <= 1 {
				return out
			}
			n--
		}
	case int64:
		for _, o := range g.seen[f.name] {
			if o, ok := o.(int64); ok {
				v = max(v, o)
			}
		}
		if !g.generated[f.v] {
			return v + int64(n)
		}
	case uuid.UUID:
		v[13], v[14] = v[13]^byte(n>>8), v[14]^byte(n)
		if !g.generated[f.v] {
			g.inputs[v] = true
			return v
		}
	}
	return nil
}

// twin gives a record a new ID, if it has one. n distinguishes the twins of an input.
func (g *generator) twin(s step, n int) step {
	for _, f := range fieldsOf(s.args[0]) {
		if s.original != nil { // so that the IDs of twins of twins stay short
			if i := slices.IndexFunc(fieldsOf(s.original.args[0]), func(o field) bool { return o.name == f.name }); i >= 0 {
				f.v = fieldsOf(s.original.args[0])[i].v
			}
		}
		if f.name != "" && f.name == g.ids[s.shape()] && f.name != s.kept {
			if v := g.fresh(f, n); v != nil {
				return s.with(f, v)
			}
		}
	}
	return s
}

// changesOf returns new values for one field of a record.
func (g *generator) changesOf(s step, f field) (out []change) {
	record, shape := s.args[0], cmp.Or(s.original, s.call).shape()
	add := func(kind string, unusual bool, values ...any) {
		for _, v := range values {
			if v == (absent{}) || !value.Equal(v, f.v) &&
				!slices.ContainsFunc(out, func(c change) bool { return c.v != (absent{}) && value.Equal(c.v, v) }) {
				out = append(out, change{kind, v, unusual})
			}
		}
	}
	alike := func(v any) bool { return v == nil || f.v == nil || value.KindOf(v) == value.KindOf(f.v) }
	seen, selector := filter(g.seen[f.name], alike), selectorField.MatchString(f.name)
	own := filter(g.seenIn[shape+f.name], alike)
	add("seen", false, own[:min(len(own), 6)]...)
	// In another type of record, a field with the same name may have another meaning.
	add("seen", selector || !g.keys[f.name] && value.KindOf(f.v) != value.KindLong, seen[:min(len(seen), 6)]...)
	for _, o := range fieldsOf(record) {
		if o.v != nil && f.v != nil && alike(o.v) && o.name != f.name {
			related := slices.ContainsFunc(g.seen[o.name], func(v any) bool { return has(seen, v) })
			if _, isString := o.v.(string); related || !isString || g.keys[o.name] && g.keys[f.name] {
				add("other field", !related, o.v)
			}
			if related {
				add("other field", false, g.seen[o.name][:min(len(g.seen[o.name]), 3)]...)
			}
		}
	}
	if !g.stated() {
		return filter(out, func(c change) bool { return !c.unusual && has(seen, c.v) })
	}
	if v := g.fresh(f, 1); v != nil {
		add("fresh", selector, v)
	}
	switch v := f.v.(type) {
	case bool:
		add("seen", false, !v)
	case string:
		if words := strings.Fields(v); len(words) > 1 {
			add("text", false, v+" "+v, words[0], words[len(words)-1])
		}
		add("empty", true, "")
		add("case", true, strings.ToUpper(v), strings.ToLower(v))
		add("text", true, v+" ", v+"0", v+"é")
	case int64:
		if g.generated[v] {
			break
		}
		near := []int64{v + 1, v - 1, v * 10, v * 2, v / 2}
		for _, n := range g.numbers[:min(len(g.numbers), 5)] {
			if !g.keys[f.name] {
				near = append(near, n, v+n, v-n, n+1)
			}
		}
		for i, n := range near {
			if n != 0 && n > 0 == (v >= 0) {
				add([]string{"near", "literal"}[min(i/5, 1)], false, n)
			}
		}
		for _, n := range g.stored[s.id] {
			if !g.keys[f.name] && n > 1 && v >= 0 {
				add("stored", false, n, n+1, n-1)
			}
		}
		add("zero", true, int64(0))
		add("negative", true, -v, int64(-1))
	case float64:
		add("near", false, v+0.1, v*10, v/3)
		add("zero", true, 0.0)
		add("negative", true, -v)
	case *value.List:
		if v.Len() > 0 && len(f.path) > 0 {
			reversed := slices.Clone(v.Elems())
			slices.Reverse(reversed)
			add("elements", false, v.Append(v.At(0)), value.NewList(reversed...))
			if v.Len() > 1 {
				add("elements", false, v.Slice(1, v.Len()), v.Slice(0, 1))
			}
			add("empty", true, value.EmptyList)
		}
	case *value.Set:
		if v.Len() > 1 {
			add("elements", false, v.Delete(v.At(0)))
		}
		add("empty", true, value.EmptySet)
	case *value.Map:
		add("empty", true, value.EmptyMap)
	}
	if f.optional {
		add("missing", true, absent{})
	} else if value.KindOf(record) == value.KindRecord && s.with(f, nil).call != s.call { // a pointer, slice or map
		add("missing", true, nil)
	}
	return out
}

// aimed returns s with the keys of another record, and reports whether that changed it.
func (g *generator) aimed(s, at step) (step, bool) {
	out := s
	for _, f := range fieldsOf(s.args[0]) {
		for _, o := range fieldsOf(at.args[0]) {
			if f.name == o.name && (g.keys[f.name] || g.generated[hashable(f.v)]) && value.KindOf(f.v) == value.KindOf(o.v) {
				out = out.with(f, o.v)
			}
		}
	}
	return out, !value.Equal(out.args[0], s.args[0])
}

func hashable(v any) any {
	if _, ok := v.([]byte); ok {
		return nil
	}
	return v
}

// collisions returns pairs of different records for which a key that joins two fields would be the same.
func (g *generator) collisions(s step) (out [][2]step) {
	if !g.stated() {
		return nil
	}
	fields := filter(fieldsOf(s.args[0]), func(f field) bool {
		return value.KindOf(f.v) == value.KindString || value.KindOf(f.v) == value.KindLong
	})
	as := func(f field, text string) any {
		if n, err := strconv.ParseInt(text, 10, 64); value.KindOf(f.v) == value.KindLong && err == nil {
			return n
		} else if value.KindOf(f.v) == value.KindLong {
			return nil
		}
		return text
	}
	for _, a := range fields {
		for _, b := range fields {
			x, y := value.Text(a.v), value.Text(b.v)
			for _, key := range g.stringKeys[s.id] {
				_, rest, _ := strings.Cut(key, x)
				if i := strings.Index(rest, y); a.name != b.name && x != "" && y != "" && i >= 0 && i <= 2 {
					if left, right := as(a, x+rest[:i]+"1"), as(b, "1"+rest[:i]+y); left != nil && right != nil {
						second := s.changed(b, change{v: right})
						out = append(out, [2]step{s.changed(a, change{v: left, unusual: true}), second})
						for _, f := range fields { // so that an overwrite shows
							if v := g.fresh(f, 1); f.name != a.name && f.name != b.name && !g.keys[f.name] && v != nil {
								second = second.with(f, v)
							}
						}
						out = append(out, [2]step{out[len(out)-1][0], second})
					}
					break
				}
			}
		}
	}
	return out
}

// repairsOf returns variants of a refused record with a new ID, a later time, or both.
func (g *generator) repairsOf(s step, t *trial) (out []step) {
	n := len(t.outcomes) + 30
	for _, base := range []step{s, g.twin(s, n)} {
		if base.call != s.call {
			out = append(out, base)
		} else if len(out) > 0 {
			break
		}
		for _, f := range fieldsOf(base.args[0]) {
			number, isLong := f.v.(int64)
			if f.name == s.kept || g.generated[hashable(f.v)] || selectorField.MatchString(f.name) {
				continue
			}
			if isLong {
				for _, o := range t.history {
					for _, earlier := range fieldsOf(o.record) {
						if m, ok := earlier.v.(int64); ok && earlier.name == f.name {
							number = max(number, m)
						}
					}
				}
				if g.heldClock && !g.keys[f.name] {
					out = append(out, base.with(f, t.now))
				}
				out = append(out, base.with(f, number+1))
			} else if v := g.fresh(f, n); v != nil && (g.ids[s.shape()] == "" || f.name == g.ids[s.shape()]) &&
				len(g.seen[f.name]) >= len(filter(g.records, func(o step) bool { return o.shape() == s.shape() })) {
				out = append(out, base.with(f, v))
			}
		}
	}
	return out
}

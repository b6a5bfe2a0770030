package inputs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// This file derives records from those of Main.

// with returns the step with a new value in a field. The step is unchanged if the record's Go type cannot hold it.
func (s Step) with(f fields.Field, v any) Step {
	record := fields.Replaced(s.Args[0], f.Path, v)
	if r, ok := record.(*value.Record); ok {
		if types := value.GoTypes(value.TypeOf(r).Name); len(types) > 0 {
			if _, err := value.ToType(r, types[0]); err != nil {
				return s
			}
		}
	}
	c := *s.Call
	c.Args = []any{record}
	if s.Original == nil {
		s.Original = s.Call
	}
	s.Call, s.Made = &c, true
	return s
}

// again returns the step as an additional record.
func (s Step) again() Step {
	s.Join, s.Schedule, s.Faults, s.FailedEvent, s.Made = Serially, 0, nil, 0, true
	return s
}

// change is a new value for a field.
type change struct {
	kind    string
	v       any
	unusual bool
}

func (s Step) changed(f fields.Field, c change) Step {
	s = s.with(f, c.v)
	s.kept, s.Unusual = f.Name, s.Unusual || c.unusual
	return s
}

// fresh returns the nth new value that resembles the value of a field, or nil.
func (g *Generator) fresh(f fields.Field, n int) any {
	if !g.invents {
		return nil
	}
	switch v := f.V.(type) {
	case string:
		stem := strings.TrimRight(v, "0123456789")
		number, err := strconv.Atoi(v[len(stem):])
		for i := 1; ; i++ {
			out := fmt.Sprint(v, i+1)
			if err == nil {
				out = fmt.Sprintf("%s%0*d", stem, len(v)-len(stem), number+i)
			}
			if g.Inputs[out] {
				continue
			} else if n <= 1 {
				return out
			}
			n--
		}
	case int64:
		for _, o := range g.Seen[f.Name] {
			if o, ok := o.(int64); ok {
				v = max(v, o)
			}
		}
		if !g.Generated[f.V] {
			return v + int64(n)
		}
	case uuid.UUID:
		v[13], v[14] = v[13]^byte(n>>8), v[14]^byte(n)
		if !g.Generated[f.V] {
			g.Inputs[v] = true
			return v
		}
	}
	return nil
}

// twin gives a record a new ID, if it has one. n distinguishes the twins of an input.
func (g *Generator) twin(s Step, n int) Step {
	for _, f := range fields.Of(s.Args[0]) {
		if s.Original != nil { // so that the IDs of twins of twins stay short
			if i := slices.IndexFunc(fields.Of(s.Original.Args[0]), func(o fields.Field) bool {
				return o.Name == f.Name
			}); i >= 0 {
				f.V = fields.Of(s.Original.Args[0])[i].V
			}
		}
		if f.Name != "" && f.Name == g.IDs[s.Shape()] && f.Name != s.kept {
			if v := g.fresh(f, n); v != nil {
				return s.with(f, v)
			}
		}
	}
	return s
}

// changesOf returns new values for one field of a record.
func (g *Generator) changesOf(s Step, f fields.Field) (out []change) {
	record, shape := s.Args[0], cmp.Or(s.Original, s.Call).Shape()
	add := func(kind string, unusual bool, values ...any) {
		for _, v := range values {
			if v == (fields.Absent{}) || !value.Equal(v, f.V) &&
				!slices.ContainsFunc(out, func(c change) bool { return c.v != (fields.Absent{}) && value.Equal(c.v, v) }) {
				out = append(out, change{kind, v, unusual})
			}
		}
	}
	alike := func(v any) bool { return v == nil || f.V == nil || value.KindOf(v) == value.KindOf(f.V) }
	seen, selector := lists.Filter(g.Seen[f.Name], alike), fields.NamesSelector(f.Name)
	own := lists.Filter(g.SeenIn[shape+f.Name], alike)
	add("seen", false, own[:min(len(own), 6)]...)
	// In another type of record, a field with the same name may have another meaning.
	add("seen", selector || !g.Keys[f.Name] && value.KindOf(f.V) != value.KindLong, seen[:min(len(seen), 6)]...)
	g.changesFromSiblings(record, f, seen, add)
	if !g.invents {
		return lists.Filter(out, func(c change) bool { return !c.unusual && fields.Has(seen, c.v) })
	}
	if v := g.fresh(f, 1); v != nil {
		add("fresh", selector, v)
	}
	if !g.Generated[fields.Hashable(f.V)] {
		add("calendar", false, fields.Boundaries(f.V)...)
	}
	g.changesByType(s, f, add)
	if f.Optional {
		add("missing", true, fields.Absent{})
	} else if value.KindOf(record) == value.KindRecord && s.with(f, nil).Call != s.Call { // a pointer, slice or map
		add("missing", true, nil)
	}
	return out
}

// changesByType passes new values that depend on the type of a field to add.
func (g *Generator) changesByType(s Step, f fields.Field, add func(kind string, unusual bool, values ...any)) {
	switch v := f.V.(type) {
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
		if g.Generated[v] {
			break
		}
		near := []int64{v + 1, v - 1, v * 10, v * 2, v / 2}
		for _, n := range g.numbers[:min(len(g.numbers), 5)] {
			if !g.Keys[f.Name] {
				near = append(near, n, v+n, v-n, n+1)
			}
		}
		for i, n := range near {
			if n != 0 && n > 0 == (v >= 0) {
				add([]string{"near", "literal"}[min(i/5, 1)], false, n)
			}
		}
		for _, n := range g.thresholdsNear(v) {
			if !g.Keys[f.Name] && v >= 0 {
				add("threshold", false, n, n+1)
			}
		}
		for _, n := range g.stored[s.ID] {
			if !g.Keys[f.Name] && n > 1 && v >= 0 {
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
		if v.Len() > 0 && len(f.Path) > 0 {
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
}

// changesFromSiblings offers the values of the record's other fields. seen are the values that f has had.
func (g *Generator) changesFromSiblings(record any, f fields.Field, seen []any, add func(string, bool, ...any)) {
	for _, o := range fields.Of(record) {
		if f.V != nil && value.KindOf(o.V) == value.KindOf(f.V) && o.Name != f.Name {
			related := slices.ContainsFunc(g.Seen[o.Name], func(v any) bool { return fields.Has(seen, v) })
			if _, isString := o.V.(string); related || !isString || g.Keys[o.Name] && g.Keys[f.Name] {
				add("other field", !related, o.V)
			}
			if related {
				add("other field", false, g.Seen[o.Name][:min(len(g.Seen[o.Name]), 3)]...)
			}
		}
	}
}

// aimed returns s with the keys of another record, and reports whether that changed it.
func (g *Generator) aimed(s, at Step) (Step, bool) {
	out := s
	for _, f := range fields.Of(s.Args[0]) {
		for _, o := range fields.Of(at.Args[0]) {
			if f.Name == o.Name && (g.Keys[f.Name] || g.Generated[fields.Hashable(f.V)]) &&
				value.KindOf(f.V) == value.KindOf(o.V) {
				out = out.with(f, o.V)
			}
		}
	}
	return out, !value.Equal(out.Args[0], s.Args[0])
}

// collisions returns pairs of different records for which a key that joins two fields would be the same.
func (g *Generator) collisions(s Step) (out [][2]Step) {
	if !g.invents {
		return nil
	}
	parts := lists.Filter(fields.Of(s.Args[0]), func(f fields.Field) bool {
		return value.KindOf(f.V) == value.KindString || value.KindOf(f.V) == value.KindLong
	})
	as := func(f fields.Field, text string) any {
		if n, err := strconv.ParseInt(text, 10, 64); value.KindOf(f.V) == value.KindLong && err == nil {
			return n
		} else if value.KindOf(f.V) == value.KindLong {
			return nil
		}
		return text
	}
	for _, a := range parts {
		for _, b := range parts {
			x, y := value.Text(a.V), value.Text(b.V)
			for _, key := range g.stringKeys[s.ID] {
				_, rest, _ := strings.Cut(key, x)
				if i := strings.Index(rest, y); a.Name != b.Name && x != "" && y != "" && i >= 0 && i <= 2 {
					if left, right := as(a, x+rest[:i]+"1"), as(b, "1"+rest[:i]+y); left != nil && right != nil {
						second := s.changed(b, change{v: right})
						out = append(out, [2]Step{s.changed(a, change{v: left, unusual: true}), second})
						for _, f := range parts { // so that an overwrite shows
							if v := g.fresh(f, 1); f.Name != a.Name && f.Name != b.Name && !g.Keys[f.Name] && v != nil {
								second = second.with(f, v)
							}
						}
						out = append(out, [2]Step{out[len(out)-1][0], second})
					}
					break
				}
			}
		}
	}
	return out
}

// RepairsOf returns variants of a refused record with a new ID, a later time, or both.
func (g *Generator) RepairsOf(s Step, t *replay.Replay, now int64) (out []Step) {
	n := len(t.Outcomes) + 30
	for _, base := range []Step{s, g.twin(s, n)} {
		if base.Call != s.Call {
			out = append(out, base)
		} else if len(out) > 0 {
			break
		}
		for _, f := range fields.Of(base.Args[0]) {
			number, isLong := f.V.(int64)
			if f.Name == s.kept || g.Generated[fields.Hashable(f.V)] || fields.NamesSelector(f.Name) {
				continue
			}
			if isLong {
				for _, o := range t.History {
					for _, earlier := range fields.Of(o.Record) {
						if m, ok := earlier.V.(int64); ok && earlier.Name == f.Name {
							number = max(number, m)
						}
					}
				}
				if g.HeldClock && !g.Keys[f.Name] {
					out = append(out, base.with(f, now))
				}
				out = append(out, base.with(f, number+1))
			} else if v := g.fresh(f, n); v != nil && (g.IDs[s.Shape()] == "" || f.Name == g.IDs[s.Shape()]) &&
				len(g.Seen[f.Name]) >= len(lists.Filter(g.Records, func(o Step) bool { return o.Shape() == s.Shape() })) {
				out = append(out, base.with(f, v))
			}
		}
	}
	return out
}

// Unvaried returns the names of the fields in Main's records for which the generator has no other value.
func (g *Generator) Unvaried() (names []string) {
	varied := map[string]bool{}
	for _, s := range g.Records {
		for _, f := range fields.Of(s.Args[0]) {
			isValue := func(c change) bool { return c.kind != "missing" }
			names = append(names, f.Name)
			varied[f.Name] = varied[f.Name] || f.IsCollection() || g.Generated[fields.Hashable(f.V)] ||
				slices.ContainsFunc(g.changesOf(s, f), isValue)
		}
		for _, f := range fields.Omitted(s.Args[0]) {
			names = append(names, f.Name)
		}
	}
	slices.Sort(names)
	return lists.Filter(slices.Compact(names), func(name string) bool { return !varied[name] })
}

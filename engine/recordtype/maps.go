package recordtype

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A function can read a Map as a struct, so the keys of stored Maps matter like the fields of records. Only the keys
// that are fields of such structs are tracked. The number of facts therefore depends on the program, and not on the
// data.

// mapType is the Record of a fact about the entries of Maps.
var mapType = value.RecordTypeOf("rama.Map")

// noteEntry derives the fact about one entry of a Map, at any depth of a row.
func (t *Tracker) noteEntry(node int, e value.Entry) {
	key, _ := e.K.(string)
	i, tracked := slices.BinarySearch(t.MapKeys, key)
	if !tracked {
		return
	}
	if t.entries == nil {
		t.entries = map[int][]slot{}
	}
	if t.entries[node] == nil {
		t.entries[node] = make([]slot, len(t.MapKeys))
	}
	s := &t.entries[node][i]
	s.fact = Fact{Node: node, Record: mapType, Field: t.MapKeys[i]}
	t.observe(s, value.KindOf(e.V), e.V)
}

// Concerns quickly rules out that a result of value.Encode has facts.
func (t *Tracker) Concerns(encoded []byte) bool {
	return t.MapKeys != nil || value.MayEncodeRecord(encoded)
}

// OfMap reports whether the fact is about a Map.
func (f Fact) OfMap() bool { return f.Record == mapType }

// A reader is a struct that a function may receive an object's Maps as.
type reader struct {
	name string
	*Struct
}

// readers returns the structs that the functions around an object take, and the structs in their fields. c may be nil.
func (c *Catalog) readers(object string) (out []reader) {
	if c == nil {
		return nil
	}
	add := func(name string, structs ...*Struct) {
		for _, s := range structs {
			if !slices.Contains(out, reader{name, s}) {
				out = append(out, reader{name, s})
			}
		}
	}
	refs := c.refsIn(scope{object: object})
	for _, name := range slices.Sorted(maps.Keys(c.Structs)) {
		for _, s := range c.Structs[name] {
			taken := slices.ContainsFunc(refs, func(r Ref) bool { return r.Usage == Takes && r.is(name, s) })
			if taken || c.Format == 0 && c.Used[name] {
				add(name, s)
			}
		}
	}
	for i := 0; i < len(out); i++ {
		for _, f := range out[i].Fields {
			for t := f.Type; t != nil; t = t.Elem {
				if t.Struct != nil {
					add(t.Go, t.Struct)
				} else if t.Kind == value.KindRecord {
					add(t.Go, c.Structs[t.Go]...)
				}
			}
		}
	}
	return out
}

// MapKeys returns Tracker.MapKeys for an object. c may be nil.
func (c *Catalog) MapKeys(object string) (keys []string) {
	for _, r := range c.readers(object) {
		keys = append(keys, r.keys()...)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// misreadMap reports an entry of stored Maps that a struct could read before it was edited or replaced. It is not known
// which Maps reach a function, so the problem is uncertain.
func (c *Check) misreadMap(f Fact) *Problem {
	was, now := c.Old.readers(c.Object), c.New.readers(c.Object)
	among := func(all []reader, r reader) bool {
		return slices.ContainsFunc(all, func(o reader) bool { return o.name == r.name && o.String() == r.String() })
	}
	for _, old := range was {
		if among(now, old) || !c.Old.readsEntry(old, f) {
			continue
		}
		keepsName := slices.ContainsFunc(now, func(r reader) bool { return r.name == old.name })
		successors := slices.DeleteFunc(slices.Clone(now), func(r reader) bool {
			return among(was, r) || keepsName && r.name != old.name
		})
		if len(successors) == 0 || slices.ContainsFunc(successors, func(r reader) bool { return c.New.readsEntry(r, f) }) {
			continue
		}
		next := successors[0]
		p := &Problem{
			Change: short(old.name) + "." + f.Field, Uncertain: true, Damages: c.Old.Format > 0,
			Was:  fmt.Sprintf("a Map with %s under the key %q", describe(f), f.Field),
			Want: "read as " + short(next.name) + next.String(),
			Do:   "a function that takes the struct would fail for the stored Maps. Keep the field's type",
		}
		if !next.has(f.Field) {
			// A struct that only omits a field reads no wrong value, but a PState loses the value if it is written back.
			renamed := slices.ContainsFunc(next.keys(), func(key string) bool { return !old.has(key) })
			if !c.isPState() && !renamed {
				continue
			}
			p.Damages = p.Damages && renamed
			p.Do = fmt.Sprintf("the struct would not receive the value. If you renamed the field, give it the tag `rama:%q`",
				f.Field)
		}
		return p
	}
	return nil
}

func (c *Catalog) readsEntry(r reader, f Fact) bool {
	t := r.typeAt(f)
	nested := t != nil && t.Kind == value.KindRecord && f.Kind == value.KindMap
	return r.has(f.Field) && (nested || c.holds(t, f, false))
}

// convertsMaps reports whether a new migration receives the entry of a fact.
func (c *Check) convertsMaps(f Fact) bool {
	return c.Begins[f.Node] && slices.ContainsFunc(c.Migrations[f.Node], func(m *Migration) bool {
		return m.takes == nil || !c.New.refersTo(m.Takes()) // the new version of the struct cannot hold the entry
	})
}

// A MapProblem is a problem with an entry of stored Maps that a migration receives.
type MapProblem struct {
	Problem
	Fact
	// successors holds the keys that the entry may have been renamed to, in order.
	successors []string
}

func (c *Check) mapProblem(p Problem, f Fact) MapProblem {
	p.Do += ". A test on some stored values did not show that the migration converts this key. If it does, add " +
		Confirmation(c.Object, c.confirmationOf(p))
	out := MapProblem{Problem: p, Fact: f}
	if was, now := c.Old.MapKeys(c.Object), c.New.MapKeys(c.Object); !slices.Contains(now, f.Field) {
		out.successors = slices.DeleteFunc(now, func(key string) bool { return slices.Contains(was, key) })
	}
	return out
}

// Affects reports whether a value has the entry, in a Map or as a field, and no key that may replace it.
func (p MapProblem) Affects(v any) bool {
	t := Tracker{MapKeys: slices.Sorted(slices.Values(append([]string{p.Field}, p.successors...)))}
	t.Note(0, Value, v)
	isEntry := func(f Fact) bool {
		return f.Field == p.Field && f.Kind == p.Kind && (f.Size == p.Size || p.successors != nil)
	}
	isSuccessor := func(f Fact) bool { return slices.Contains(p.successors, f.Field) }
	return slices.ContainsFunc(t.unsaved, isEntry) && !slices.ContainsFunc(t.unsaved, isSuccessor)
}

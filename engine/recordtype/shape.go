package recordtype

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A shape is one stored version of a record type, with the struct that stands for it in each version of the code.
type shape struct {
	record *value.RecordType
	facts  []Fact
	// old and next are nil if the version has no struct with the record's name.
	old, next *Struct
	// guessed is set if next only shares its name with old.
	guessed bool
	// all holds the shapes of the same object.
	all shapes
}

// holds reports whether the stored records have had a record of another type, r, in a field.
func (s *shape) holds(r Ref) bool {
	return slices.ContainsFunc(s.facts, func(f Fact) bool {
		return f.Inner != nil && f.Inner != s.record && f.Inner.Name == r.Name && RefTo(f.Inner, Takes).Keys == r.Keys
	})
}

type shapes map[*value.RecordType]*shape

func (all shapes) named(name string) (out []*shape) {
	for r, s := range all {
		if r.Name == name {
			out = append(out, s)
		}
	}
	return out
}

// shapes groups facts by their record types.
func (c *Check) shapes(facts []Fact) shapes {
	all := shapes{}
	for _, f := range facts {
		if all[f.Record] == nil {
			all[f.Record] = &shape{record: f.Record, all: all}
		}
		all[f.Record].facts = append(all[f.Record].facts, f)
	}
	for _, s := range all {
		c.pair(s)
	}
	return all
}

// previous returns the structs of a name in the last version that had any.
func (c *Check) previous(name string) []*Struct {
	if structs := c.Old.Structs[name]; structs != nil {
		return structs
	}
	return c.Retired[name]
}

// misfits counts the facts of a shape that a struct does not fit.
func (c *Catalog) misfits(t *Struct, s *shape) (n int) {
	for _, f := range s.facts {
		if c.misfit(t, f, false) != nil {
			n++
		}
	}
	return n
}

// pair selects the structs of a shape. Anonymous structs, and types that are local to functions, can share a name. The
// old struct is then the one that is closest to the records. If that struct has changed, every struct that it may have
// become must fit, so pair selects the one that fits worst.
func (c *Check) pair(s *shape) {
	olds, news := c.previous(s.record.Name), c.New.Structs[s.record.Name]
	vanished, appeared := subtract(olds, news), subtract(news, olds)
	closer := func(in *Catalog) func(a, b *Struct) int {
		distance := func(t *Struct) int {
			if slices.Equal(t.keys(), s.record.Fields) {
				return 2 * in.misfits(t, s)
			}
			return 2*in.misfits(t, s) + 1
		}
		return func(a, b *Struct) int { return cmp.Compare(distance(a), distance(b)) }
	}
	if len(olds) > 0 {
		s.old = slices.MinFunc(slices.Concat(vanished, olds), closer(c.Old)) // the first of several
	}
	if len(olds) > 1 { // a struct that was edited earlier can be less close than an unrelated one
		refs := c.Old.refsIn(scope{object: c.Object, direct: c.isPState()})
		taken := slices.DeleteFunc(slices.Concat(vanished, olds), func(t *Struct) bool {
			return c.Old.misfits(t, s) > 0 ||
				!slices.ContainsFunc(refs, func(r Ref) bool { return r.Usage == Takes && r.is(s.record.Name, t) })
		})
		if len(taken) > 0 && (slices.Contains(vanished, taken[0]) || !slices.Contains(vanished, s.old)) {
			s.old = taken[0]
		}
	}
	switch {
	case len(news) == 0:
	case s.old == nil || s.old.isUntyped():
		s.next = slices.MinFunc(news, closer(c.New))
	case !slices.Contains(vanished, s.old):
		same := slices.DeleteFunc(slices.Clone(news), func(t *Struct) bool { return t.String() != s.old.String() })
		if i := slices.IndexFunc(same, func(t *Struct) bool { return t.digest() == s.old.digest() }); i >= 0 {
			same = same[i : i+1]
		}
		s.next = slices.MinFunc(same, closer(c.New))
	default:
		related := slices.DeleteFunc(slices.Clone(appeared), func(t *Struct) bool {
			likeness := s.old.likeness(t)
			return likeness == 0 || slices.ContainsFunc(vanished, func(o *Struct) bool { return o.likeness(t) > likeness })
		})
		if len(related) == 0 {
			related, s.guessed = news, len(olds) > 1 || len(news) > 1
		}
		s.next = slices.MaxFunc(related, closer(c.New))
	}
}

// likeness estimates whether t is an edited version of s. It is 0 if they have nothing in common.
func (s *Struct) likeness(t *Struct) (n int) {
	for _, f := range s.Fields {
		if t.has(f.Key) {
			n += 2
		}
	}
	if slices.EqualFunc(s.Fields, t.Fields, func(a, b Field) bool { return a.Type != nil && a.Type.Go == b.Type.Go }) {
		n++
	}
	return n
}

// subtract returns the structs in a that have no counterpart with the same fields in b.
func subtract(a, b []*Struct) (out []*Struct) {
	left := map[string]int{}
	for _, s := range b {
		left[s.String()]++
	}
	for _, s := range a {
		if left[s.String()]--; left[s.String()] < 0 {
			out = append(out, s)
		}
	}
	return out
}

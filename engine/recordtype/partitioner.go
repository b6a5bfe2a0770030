package recordtype

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A Partitioner describes how the new version of a depot selects a partition.
type Partitioner struct {
	// Field is the argument of HashBy, if that is a key.
	Field string
	// Route calls the partitioner's function. It returns the value that is hashed, or else the partition.
	Route func(record any) (any, error)
}

// Rehashed reports whether the depot holds records in other partitions than their new form would select.
func (c *Check) Rehashed(facts Facts) bool {
	if c.Partitioner == nil {
		return false
	}
	sorted := facts.sorted()
	shapes := c.shapes(sorted)
	return slices.ContainsFunc(sorted, func(f Fact) bool {
		if s := shapes[f.Record]; f.Role == Partition {
			return c.New.misfit(s.next, f, true) != nil || f.Field == "" && c.replaced(f, s) != nil
		}
		return c.repartitioned(f, shapes) != nil
	})
}

// repartitioned reports a change to a field that the depot's partitioner reads. A migration cannot move data between
// tasks.
func (c *Check) repartitioned(f Fact, shapes shapes) *Problem {
	s, by := shapes[f.Record], c.Partitioner
	if by == nil || f.Role == Partition || f.Field == "" || s.old.typeAt(f) == nil || c.Old.misfit(s.old, f, true) != nil {
		return nil
	}
	p := c.New.misfit(s.next, f, true)
	if p == nil || !c.reads(f, f.Field, shapes) && !c.readsRetyped(f, shapes) {
		return nil
	}
	p.Change = "HashBy " + p.Change
	p.Do = "the depot's partitioner depends on this field, so it would send new records to other tasks than those that " +
		"hold their data. Keep the field's type, and if you rename the field, rename it in the partitioner too"
	if by.Field != "" {
		p.Do = fmt.Sprintf("HashBy(%q) would send new records to other tasks than those that hold their data. Keep the "+
			"field's type, and if you rename the field, rename it in HashBy too", by.Field)
	}
	return p
}

// readsRetyped reports whether the field of a fact is gone, and the partitioner reads an added field that has the type
// of no removed one.
func (c *Check) readsRetyped(f Fact, shapes shapes) bool {
	s := shapes[f.Record]
	return !s.next.has(f.Field) && slices.ContainsFunc(s.next.Fields, func(added Field) bool {
		renamed := slices.ContainsFunc(s.old.Fields, func(gone Field) bool {
			return !s.next.has(gone.Key) && !slices.ContainsFunc(s.facts, func(g Fact) bool {
				return g.Field == gone.Key && g.Path == "" && !c.New.holds(added.Type, g, true)
			})
		})
		return !s.old.has(added.Key) && !renamed && c.reads(f, added.Key, shapes)
	})
}

// reads reports whether the partitioner may depend on a field of the type that a fact is about. A function is called
// with sample records that differ only in that field. If it fails, or if no sample has the field, the result is true.
func (c *Check) reads(f Fact, key string, shapes shapes) bool {
	if by := c.Partitioner; by.Field != "" {
		return f.Role == Value && key == by.Field
	}
	s := shapes[f.Record]
	p := probe{catalog: c.New, name: f.Record.Name, key: key, old: s.old}
	// A function can keep the hash of a number that has become a float64, by converting it back.
	t := s.next.typeAt(Fact{Field: key})
	restores := f.Kind == value.KindLong && t != nil && t.Kind == value.KindDouble
	reached, varies := false, false
	for _, outer := range shapes {
		if outer.next == nil || !slices.ContainsFunc(outer.facts, func(g Fact) bool { return g.Role == Value }) {
			continue
		}
		for p.others = range 2 {
			var first any
			for p.n = range samples {
				p.varied = nil
				record := p.record(outer.record.Name, outer.next, p.others, maxPath)
				if p.varied == nil {
					break
				}
				got, err := c.Partitioner.Route(record)
				if err != nil {
					return true
				}
				reached = true
				if p.n == 0 {
					first = got
				}
				order, isNumber := value.CompareNumbers(got, p.varied)
				varies = varies || !value.Equal(first, got)
				restores = restores && isNumber && order == 0 && value.KindOf(got) == value.KindLong
			}
		}
	}
	return !reached || varies && !restores
}

// samples is the number of values that a probe gives a field.
const samples = 16

// A probe builds sample records. The field key of the type name gets sample n, and all other fields get sample others.
type probe struct {
	catalog   *Catalog
	name, key string
	// old supplies the type of a field that has been removed, which a function can still look up in a *Record.
	old       *Struct
	n, others int
	// varied is the last value that the field was given.
	varied any
}

func (p *probe) record(name string, s *Struct, n, depth int) any {
	fields := s.Fields
	if name == p.name && !s.has(p.key) && p.old.field(p.key) != nil {
		fields = append(slices.Clip(fields), *p.old.field(p.key))
	}
	keys, vals := make([]string, len(fields)), make([]any, len(fields))
	for i, f := range fields {
		keys[i] = f.Key
		if name == p.name && f.Key == p.key {
			vals[i] = p.sample(f.Type, p.n, depth-1)
			p.varied = vals[i]
		} else {
			vals[i] = p.sample(f.Type, n, depth-1)
		}
	}
	return value.NewRecord(value.RecordTypeOf(name, keys...), vals...)
}

// sample returns the nth value of a type. Numbers span many magnitudes, because a function may divide them.
func (p *probe) sample(t *Type, n, depth int) any {
	if t == nil || t.Interface != "" || depth <= 0 && t.Kind >= value.KindList {
		return nil
	}
	number := int64(n) << min(3*n, max(t.Bits-4, 0))
	switch t.Kind {
	case value.KindBool:
		return n%2 == 1
	case value.KindLong:
		return number + int64(n%3)
	case value.KindDouble:
		return float64(number + int64(n%3))
	case value.KindBytes:
		return slices.Repeat([]byte{byte(n)}, t.sampleLen(16))
	case value.KindUUID:
		return uuid.UUID(slices.Repeat([]byte{byte(n)}, 16))
	case value.KindList:
		return value.NewList(slices.Repeat([]any{p.sample(t.Elem, n, depth-1)}, t.sampleLen(1))...)
	case value.KindSet:
		return value.NewSet(int64(n))
	case value.KindMap:
		return value.MapOf(p.sample(t.Key, n, depth-1), p.sample(t.Elem, n, depth-1))
	case value.KindRecord:
		if t.Struct != nil {
			return p.record(t.Go, t.Struct, n, depth)
		} else if structs := p.catalog.Structs[t.Go]; structs != nil {
			return p.record(t.Go, structs[0], n, depth)
		}
		return nil
	}
	return strings.Repeat(string(rune('a'+n)), 16+n)
}

// sampleLen returns the length of an array, or else the given length.
func (t *Type) sampleLen(slice int) int {
	if t.Len > 0 {
		return t.Len - 1
	}
	return slice
}

package pstate

import (
	"slices"
	"strings"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// StoredNodes returns the numbers of the structures in a Shape.
func StoredNodes(shape *value.Map) []int {
	top, err := readShape(at(shape, "schema"))
	if err != nil { // Evolve reports the error
		return nil
	}
	top.findBelow()
	return append([]int{0}, top.below...)
}

// Classes returns a fact for each record class in a Shape.
func Classes(shape *value.Map) (facts []recordtype.Fact) {
	var walk func(p *place, node int, role recordtype.Role)
	walk = func(p *place, node int, role recordtype.Role) {
		keyRole := recordtype.Key
		if p.node >= 0 {
			node, keyRole = p.node, recordtype.RowKey
		}
		switch s := p.s; {
		case s.Record != nil:
			facts = append(facts, recordtype.Fact{Node: node, Role: role, Record: s.Record})
		case s.Kind == MapSchema:
			walk(&place{s: s.Key, node: -1}, node, keyRole)
		case s.Kind == SetSchema:
			role = keyRole
		}
		if p.elem != nil {
			walk(p.elem, node, role)
		}
		for _, f := range p.s.Fields {
			walk(p.fields[f.Key], node, role)
		}
	}
	if top, err := readShape(at(shape, "schema")); err == nil {
		walk(top, 0, recordtype.Value)
	}
	return facts
}

// node returns the number of the structure whose rows the part rewrites.
func (p part) node() int {
	if p.in == nil {
		return 0
	}
	return p.in.node
}

// inner returns the place whose migration remake applies to the elements of p, or nil.
func (p *place) inner() *place {
	if p.indexed() && p.elem.mig != nil {
		return p.elem
	}
	return nil
}

// A Conversion describes an unfinished migration of the rows of one structure.
type Conversion struct {
	// Place is the position of the migration in the schema, and Node the number of the structure.
	ID, Place string
	Node      int
	// Begins is set if the migration is new, and will therefore visit every row.
	Begins bool
	// Records describes those of its functions that can change records. If Nested is set, some receive a row's elements.
	Nested  bool
	Records []*recordtype.Migration
	// Convert returns the new value of a row.
	Convert func(v any) (any, error)
}

// Conversions returns the unfinished migrations. previous is the generation of the version that an update replaces.
func (d *Definition) Conversions(previous int64) (all []Conversion) {
	if _, _, on := d.Migrates(); !on {
		return nil
	}
	for _, part := range d.migration.parts {
		c := Conversion{ID: part.pl.mig.ID, Place: locate(part.at), Node: part.node(), Begins: part.since > previous}
		c.Nested = part.pl.inner() != nil
		for p := part.pl; p != nil; p = p.inner() {
			if p.mig.Records != nil {
				c.Records = append(c.Records, p.mig.Records)
			}
		}
		c.Convert = func(v any) (any, error) {
			return part.pl.convert(v, new(atomic.Pointer[Migration]), func() []any { return nil })
		}
		all = append(all, c)
	}
	return all
}

// ReplaceMigrations replaces each migration that can change records with the result of f, if that is another one.
func (d *Definition) ReplaceMigrations(f func(*recordtype.Migration) *recordtype.Migration) {
	if d.migration == nil {
		return
	}
	for _, part := range d.migration.parts {
		if own := *part.pl.mig; own.Records != nil { // a copy, because the module may be launched elsewhere too
			if next := f(own.Records); next != own.Records {
				own.Records, own.Fn = next, next.Apply
				part.pl.mig = &own
			}
		}
	}
}

// AcceptsAnyKey reports whether a schema has keys or set elements that can be records of any type.
func (s *Schema) AcceptsAnyKey() bool {
	key := s.Key
	if s.Kind == SetSchema {
		key = s.Elem
	}
	return key != nil && key.Kind == ClassSchema && key.Record == nil && key.Class >= value.KindList ||
		s.Elem != nil && s.Elem.AcceptsAnyKey() ||
		slices.ContainsFunc(s.Fields, func(f Field) bool { return f.Schema.AcceptsAnyKey() })
}

// GuardMigrations applies recordtype.Guard to the last function that each migrated value passes through.
func (d *Definition) GuardMigrations(pending recordtype.Facts) {
	for _, part := range d.migration.parts {
		if p := part.pl; p.inner() == nil {
			guarded := *p.mig // the schema's migration belongs to the module, which may be launched elsewhere too
			guarded.Fn = recordtype.Guard(pending, guarded.Fn)
			p.mig = &guarded
		}
	}
}

// noteTypes tracks the records in a row, given its key and value as they are stored.
func (r *rows) noteTypes(w *row, key, encoded []byte) {
	if w.key[0] != inRows {
		return
	}
	node := int(w.key[1])
	r.types.NoteKeys(node, key[len(r.prefix[inRows])+1:])
	if r.types.Concerns(encoded) {
		r.types.Note(node, recordtype.Value, w.val)
	}
}

// flushTypes stores the new facts about the partition's records. When a migration finishes, its facts replace the old.
func (p *Partition) flushTypes(b *storage.Batch) {
	types := &rowsOf(p).types
	types.Save(b)
	if g := p.mig; g != nil && g.next.Done {
		for _, part := range g.m.parts {
			types.Migrated(b, part.node(), part.since)
		}
	}
}

// failingReader implements Definition.Unreadable.
type failingReader struct{ err error }

func (r failingReader) Get(dst, _ []byte) ([]byte, bool, error) { return dst, false, r.err }

func (r failingReader) Iter(_, _ []byte) (*storage.Iter, error) { return nil, r.err }

// findDropped adds to Evolution.Dropped. path leads from the argument of the migration's function to was.
func (e *evolving) findDropped(was *place, g *Migration, path []string) {
	switch {
	case was == nil, was.indexed(), len(path) == 1 && slices.Contains(g.Remove, path[0]):
	case g.Records.Drops(path):
		keys := slices.DeleteFunc(slices.Clone(path), func(key string) bool { return key == "" })
		e.Dropped = append(e.Dropped, strings.Join(keys, "."))
	default:
		e.findDropped(was.elem, g, append(slices.Clip(path), ""))
		for _, f := range was.s.Fields {
			e.findDropped(was.fields[f.Key], g, append(slices.Clip(path), f.Key))
		}
	}
}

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

// RecordMigrations returns the unfinished migrations that can change records, by the structure whose rows they rewrite.
func (d *Definition) RecordMigrations() map[int][]*recordtype.Migration {
	if _, _, on := d.Migrates(); !on {
		return nil
	}
	out := map[int][]*recordtype.Migration{}
	for _, part := range d.migration.parts {
		for p := part.pl; p != nil; p = p.inner() {
			if p.mig.Records != nil {
				out[part.node()] = append(out[part.node()], p.mig.Records)
			}
		}
	}
	return out
}

func (d *Definition) partOf(node int) part {
	return d.migration.parts[slices.IndexFunc(d.migration.parts, func(p part) bool { return p.node() == node })]
}

// Convert applies the migration of a structure in RecordMigrations to the value of a row.
func (d *Definition) Convert(node int, v any) (any, error) {
	return d.partOf(node).pl.remake(v, new(atomic.Pointer[Migration]))
}

// MigratedRows assembles the arguments of Convert from the exported entries of the previous version.
func (d *Definition) MigratedRows(node int, entries []Entry) (rows []any) {
	p, byPath := d.partOf(node), value.EmptyMap
	n := len(p.way)
	for _, e := range entries {
		if len(e.Path) < n || len(e.Path) > n+1 ||
			!slices.EqualFunc(p.way, e.Path[:n], func(name string, k any) bool { return name == "" || name == k }) {
			continue
		}
		key := value.NewList(e.Path[:n]...)
		if len(e.Path) > n { // fixed keys beside a subindexed one are exported separately
			row, _ := byPath.Get(key)
			others, _ := row.(*value.Map)
			e.Value = others.Set(e.Path[n], e.Value)
		}
		byPath = byPath.Set(key, e.Value)
	}
	for _, row := range byPath.All() {
		rows = append(rows, row)
	}
	return rows
}

// BegunAfter returns the structures whose rows pass through a migration that began after a generation.
func (d *Definition) BegunAfter(generation int64) map[int]bool {
	nodes := map[int]bool{}
	if d.migration != nil {
		for _, part := range d.migration.parts {
			nodes[part.node()] = part.since > generation
		}
	}
	return nodes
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

package pstate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Evolution is what follows from a definition that takes over data.
type Evolution struct {
	// Gone are the structures that no longer exist: their rows are to be deleted.
	Gone []int
	// Abandoned holds the IDs of the unfinished migrations that others replace.
	Abandoned []string
	// Undoes is set if a new migration undoes an unfinished one.
	Undoes bool
	// Ineffective describes the new migrations whose functions would skip the collections that are already subindexed.
	Ineffective []error
	// Dropped holds the fixed keys that the function of a new migration has no field for, such as "address.zip".
	Dropped []string
}

// Evolve makes a prepared definition one of the data that another definition left, which stored is
// the Shape of; finished says whether the migrations of that one have come to their end. The error
// joins every *UpdateError there is.
func (d *Definition) Evolve(stored *value.Map, finished bool) (Evolution, error) {
	was, err := readShape(at(stored, "schema"))
	if err != nil {
		return Evolution{}, fmt.Errorf("%s: %w", d.Name, err)
	}
	was.findBelow()
	e := &evolving{d: d, running: readMigration(at(stored, "migration"))}
	if global, _ := at(stored, "global").(bool); global != d.Global {
		words := map[bool]string{true: "global", false: "partitioned"}
		e.errs = append(e.errs, &UpdateError{d.Name, "", words[global], words[d.Global],
			"this cannot be changed; declare a new PState with a different name"})
	}
	d.gen, _ = at(stored, "gen").(int64)
	e.compare(was, d.top, nil, step{})
	e.migrations(finished)
	if len(e.errs) > 0 {
		return Evolution{}, Join(e.errs...)
	}
	d.born = at(stored, "born")
	e.Gone = d.renumber(was)
	return e.Evolution, nil
}

type evolving struct {
	Evolution
	d       *Definition
	running stored
	errs    []error
	// unsplits is set if the schema declares a collection as one value that a migration has subindexed.
	unsplits bool
}

// step says what may be done about a place.
type step struct {
	// legal is the nearest place at or above that can be migrated, nil when there is none.
	legal *place
	name  string // of legal
	// again is the id of a migration that began with another schema.
	again string
}

func (e *evolving) fail(at []string, was, want *Schema, do string) {
	a, b := was.String(), want.String()
	if a == b && was.Record != nil && want.Record != nil { // only the packages differ
		a, b = "ClassOf("+was.Record.Name+"{})", "ClassOf("+want.Record.Name+"{})"
	}
	e.errs = append(e.errs, &UpdateError{e.d.Name, locate(at), a, b, do})
}

// locate prints the way to a place in a schema.
func locate(at []string) string {
	if len(at) == 0 {
		return ""
	}
	return strings.Join(at, " → ")
}

// compare holds a place against what it was. legal says what surrounds it.
func (e *evolving) compare(was, now *place, at []string, s step) {
	a, b := was.s, now.s
	if now.legal {
		s.legal, s.name = now, locate(at)
	}
	top := len(at) == 0
	e.unsplits = e.unsplits || was.indexed() && !now.indexed() && e.running.ids[locate(at)] != ""
	if m := b.Migration; m != nil {
		if e.running.ids[locate(at)] != m.ID {
			e.migrated(was, now, at, s)
			return
		}
		s.again = m.ID
	}
	switch {
	case top && a.Kind != b.Kind:
		e.fail(at, a, b, "the top-level type of a PState cannot be changed; declare a new PState with a different name")
	case a.Subindexed && !b.Subindexed:
		e.fail(at, a, b, staysSubindexed(a, b))
	case was.indexed() && !now.indexed() && a.Kind == b.Kind:
		e.staysIndexed(was, now, at, s)
	case now.indexed() && !was.indexed() && !b.Subindexed:
		e.fail(at, a, b, e.becomesIndexed(now, s))
	case b.Subindexed && !was.indexed() && !now.legal:
		e.fail(at, a, b, "an existing fixed key cannot become subindexed; add a new key instead")
	case b.Subindexed && !was.indexed():
		do := e.wrap(s, ", MigrateToSubindexed")
		if s.again == "" {
			do = fmt.Sprintf(`wrap %s in Migrated(schema, "id", ops.Identity, MigrateToSubindexed); to convert the elements `+
				"as well, replace ops.Identity with your own function", schemaAt(s.name))
		}
		e.fail(at, a, b, do)
	case a.NoSize && !b.NoSize:
		e.fail(at, a, b, "size tracking cannot be turned on for existing data; keep WithoutSize")
	case b.Kind == ClassSchema:
		if !classTakesAll(b, a) || was.deep() {
			e.fail(at, a, b, e.narrowed(s))
		}
	case a.Kind == ClassSchema:
		if !anyCollection(a, b) {
			e.fail(at, a, b, e.narrowed(s))
		}
	case a.Kind == FixedSchema && b.Kind == MapSchema && !was.deep() && !top:
		if !widerFixed(a, b) {
			e.fail(at, a, b, e.narrowed(s))
		}
	case a.Kind != b.Kind:
		e.fail(at, a, b, e.narrowed(s))
	case a.Kind == FixedSchema:
		e.fixed(was, now, at, s)
	default:
		e.inside(was, now, at, s)
	}
}

// staysSubindexed says what to do about a structure that is to be one value.
func staysSubindexed(was, now *Schema) string {
	if was.Kind != now.Kind {
		return "a subindexed structure must stay subindexed; declare a new key or PState instead"
	}
	return "a subindexed structure must stay subindexed; add Subindexed() back to its schema"
}

// staysIndexed reports a plain collection whose elements no longer contain a subindexed structure.
func (e *evolving) staysIndexed(was, now *place, at []string, s step) {
	before := len(e.errs)
	if e.inside(was, now, at, s); len(e.errs) == before {
		e.fail(at, was.s, now.s, "this collection is stored element by element because it contained a subindexed "+
			"structure; add Subindexed() to its schema")
	}
}

// becomesIndexed says what to do about a plain collection that gets its first subindexed structure.
func (e *evolving) becomesIndexed(now *place, s step) string {
	const why = "a collection that contains a subindexed structure is stored element by element; "
	if !now.legal {
		return why + "an existing fixed key cannot change how it is stored, so add a new key instead"
	}
	return why + e.wrap(s, ", MigrateToSubindexed")
}

// schemaAt names the schema of a place that locate has printed.
func schemaAt(where string) string {
	if where == "" {
		return "the PState's schema"
	}
	return "the schema of " + value.Cut(where, mostPlace)
}

// inside goes on to the elements of a collection.
func (e *evolving) inside(was, now *place, at []string, s step) {
	if now.s.Kind == MapSchema && !classTakesAll(now.s.Key, was.s.Key) {
		e.fail(append(slices.Clone(at), "each key"), was.s.Key, now.s.Key,
			"keys cannot be migrated; use a wider class such as Object, or declare a new PState")
	}
	if now.s.Kind == SetSchema {
		if !classTakesAll(now.s.Elem, was.s.Elem) {
			do := e.narrowed(s)
			if now.node >= 0 {
				do = "set elements cannot be migrated; use a wider class such as Object, or declare a new set"
			}
			e.fail(append(slices.Clone(at), "each element"), was.s.Elem, now.s.Elem, do)
		}
		return
	}
	e.compare(was.elem, now.elem, append(slices.Clone(at), eachOf(now.s.Kind)), s)
}

func eachOf(k SchemaKind) string {
	if k == MapSchema {
		return "each value"
	}
	return "each element"
}

// fixed compares two maps of fixed keys: there may be more keys.
func (e *evolving) fixed(was, now *place, at []string, s step) {
	for _, f := range was.s.Fields {
		next := append(slices.Clone(at), fmt.Sprintf("%q", f.Key))
		q := now.fields[f.Key]
		if q == nil {
			do := e.wrap(s, fmt.Sprintf(", KeyRemovals(%s)", value.Brief(f.Key)))
			if s.legal == nil {
				do = "a top-level key of a PState cannot be removed; keep it, or declare a new PState"
			}
			e.errs = append(e.errs, &UpdateError{e.d.Name, locate(next), f.Schema.String(), "missing", do})
			continue
		}
		e.compare(was.fields[f.Key], q, next, s)
	}
}

// wrap says which place to wrap in Migrated.
func (e *evolving) wrap(s step, opts string) string {
	if s.again != "" {
		return fmt.Sprintf("migration %q was started with a different schema; to migrate to this schema, use a new "+
			"migration ID", s.again)
	}
	if s.legal == nil {
		return "this schema cannot be migrated, and neither can its enclosing schemas; declare a new PState with a " +
			"different name"
	}
	return fmt.Sprintf(`wrap %s in Migrated(schema, "id", fn%s), where fn converts an old value; if a value is already `+
		"converted, fn must return it unchanged", schemaAt(s.name), opts)
}

func (e *evolving) narrowed(s step) string {
	return narrowedPrefix + e.wrap(s, "")
}

// classTakesAll reports whether every value of schema a is one of class b.
func classTakesAll(b, a *Schema) bool {
	if b.Kind != ClassSchema {
		return false
	}
	if b.Class == value.KindNone && b.Record == nil {
		return true
	}
	if a.Kind == ClassSchema {
		if b.Record != nil {
			return a.Record != nil && a.Record.Name == b.Record.Name
		}
		return a.Class == b.Class && b.Class != value.KindNone
	}
	return b.Class == [...]value.Kind{
		value.KindNone, value.KindMap, value.KindSet, value.KindList, value.KindMap,
	}[a.Kind] && b.Record == nil
}

// anyCollection reports whether b is the schema of all collections of class a.
func anyCollection(a, b *Schema) bool {
	object := func(s *Schema) bool {
		return s.Kind == ClassSchema && s.Class == value.KindNone && s.Record == nil
	}
	switch b.Kind {
	case MapSchema:
		return a.Class == value.KindMap && object(b.Key) && object(b.Elem)
	case ListSchema:
		return a.Class == value.KindList && object(b.Elem)
	case SetSchema:
		return a.Class == value.KindSet && object(b.Elem)
	}
	return false
}

// widerFixed reports whether every map of fixed keys of schema a is a map of schema b.
func widerFixed(a, b *Schema) bool {
	if !classTakesAll(b.Key, &Schema{Class: value.KindString}) {
		return false
	}
	for _, f := range a.Fields {
		if !classTakesAll(b.Elem, f.Schema) {
			return false
		}
	}
	return true
}

// renumber gives the structures of the definition the numbers that their data has, new ones numbers
// that are free, and returns the numbers that are no longer used.
func (d *Definition) renumber(was *place) (gone []int) {
	used := map[int]bool{}
	was.nodes(func(p *place) { used[p.node] = true })
	kept := map[*place]bool{}
	var pair func(a, b *place)
	pair = func(a, b *place) {
		if a.node >= 0 && b.node >= 0 {
			b.node = a.node
			kept[b] = true
		}
		if a.elem != nil && b.elem != nil {
			pair(a.elem, b.elem)
		}
		for k, f := range a.fields {
			if g := b.fields[k]; g != nil {
				pair(f, g)
			}
		}
	}
	pair(was, d.top)
	now := map[int]bool{}
	next := 0
	d.top.nodes(func(p *place) {
		if !kept[p] {
			for used[next] {
				next++
			}
			p.node = next
			used[next] = true
		}
		now[p.node] = true
	})
	was.nodes(func(p *place) {
		if !now[p.node] {
			gone = append(gone, p.node)
		}
	})
	d.top.findBelow()
	return gone
}

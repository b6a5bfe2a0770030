package pstate

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Migration makes new values of those that stand at a place of a schema.
type Migration struct {
	// ID names it: the same id goes on where it was, another one begins again.
	ID string
	// Fn makes a new value of an old one. nil stays nil without it.
	Fn func(v any) (any, error)
	// Subindexed says that a plain collection becomes a subindexed one.
	Subindexed bool
	// Identity means that Fn is known to return its argument.
	Identity bool
	// Records describes which records Fn converts. It is nil if Fn converts none.
	Records *recordtype.Migration
	// Origin is the dataflow.Callee that Fn was made from, for tools that print the program.
	Origin any
	// Err is what is wrong with it, found where it was made.
	Err error
	// Add and Remove are the fixed keys that are new, and those that are gone.
	Add, Remove []string
}

// migration is all that a PState has to migrate, part by part, outer places before inner ones.
type migration struct {
	parts []part
	// done says that there is nothing to do: it has come to its end, or the PState began with it.
	done bool
}

// part is a place that is migrated.
type part struct {
	pl *place
	at []string
	// in is the structure whose elements stand at the place, nil for a PState that is one value.
	in *place
	// way leads from the top to the place: a fixed key, or "" for a key that the row tells.
	way []string
	// since is the generation in which the migration of the place began, or 0 if the PState was created with it.
	since int64
	// undoes is the since of the migration that this one undoes, or 0. See UndoID.
	undoes int64
}

// declared finds the migrations of a schema, and refuses those that cannot be.
func (d *Definition) declared() (*migration, error) {
	m := &migration{done: true}
	// around is the nearest place at or above one that can be migrated, "" when there is none.
	var walk func(p, in *place, at, way []string, around string) error
	walk = func(p, in *place, at, way []string, around string) error {
		if p.legal {
			around = schemaAt(locate(at))
		}
		if k := p.s.Key; k != nil && k.Migration != nil {
			return refused(append(slices.Clone(at), "each key"), k.Migration, "keys cannot be migrated because rows are "+
				"stored by key: migrate the values instead, or declare a new PState")
		}
		if g := p.s.Migration; g != nil {
			if err := p.mayMigrate(g, at, in, around); err != nil {
				return err
			}
			p.mig = g
			m.parts = append(m.parts, part{pl: p, at: at, in: in, way: way})
		}
		if p.elem != nil {
			next := append(slices.Clone(at), eachOf(p.s.Kind))
			if err := walk(p.elem, p, next, append(slices.Clone(way), ""), around); err != nil {
				return err
			}
		}
		for _, f := range p.s.Fields {
			key := f.Key
			if p.node >= 0 { // of the top, whose rows they are
				key = ""
			}
			next := append(slices.Clone(at), fmt.Sprintf("%q", f.Key))
			if err := walk(p.fields[f.Key], p, next, append(slices.Clone(way), key), around); err != nil {
				return err
			}
		}
		return nil
	}
	if err := walk(d.top, nil, nil, nil, ""); err != nil || len(m.parts) == 0 {
		return nil, err
	}
	return m, nil
}

func refused(at []string, g *Migration, why string) error {
	where := "the top level"
	if len(at) > 0 {
		where = locate(at)
	}
	return fmt.Errorf("Migrated %q at %s: %s", g.ID, where, why)
}

// mayMigrate returns why a place in another one cannot be migrated as its schema says; around is what can be.
func (p *place) mayMigrate(g *Migration, at []string, in *place, around string) error {
	last := ""
	if len(at) > 0 {
		last = at[len(at)-1]
	}
	no := func(format string, args ...any) error { return refused(at, g, fmt.Sprintf(format, args...)) }
	switch {
	case g.Err != nil:
		return no("%v", g.Err)
	case g.ID == "":
		return no("a migration needs an ID to distinguish it from later migrations")
	case p.legal:
	case len(at) == 0:
		return no("a top-level collection cannot be migrated as a whole: wrap the schema of its values in Migrated instead")
	case in.node >= 0 && in.s.Kind == SetSchema:
		return no("set elements cannot be migrated: declare a new set instead")
	case around == "":
		return no("this schema cannot be migrated, and neither can its enclosing schemas: declare a new key or PState " +
			"instead")
	case last[0] == '"':
		return no("a fixed key cannot be migrated on its own: wrap %s in Migrated instead, and pass a function that takes "+
			"and returns the whole value", around)
	default:
		return no("this collection is not subindexed, so its elements cannot be migrated individually: wrap %s in Migrated "+
			"instead, and pass a function that takes and returns the whole value", around)
	}
	s := p.s
	if g.Subindexed && !p.indexed() {
		return no("MigrateToSubindexed requires a subindexed schema, but got %s: add Subindexed()", s)
	}
	if s.Subindexed && !g.Subindexed {
		return no("a subindexed structure cannot be migrated as a whole: wrap the schema of its elements in Migrated " +
			"instead; to convert a plain collection to a subindexed one, pass MigrateToSubindexed")
	}
	if p.indexed() && !g.Subindexed {
		return no("a collection that contains a subindexed structure cannot be migrated as a whole: wrap the schema of " +
			"its elements in Migrated instead; to subindex a structure inside an existing collection, pass " +
			"MigrateToSubindexed")
	}
	if len(g.Add)+len(g.Remove) > 0 && s.Kind != FixedSchema {
		return no("KeyAdditions and KeyRemovals apply only to FixedKeys, not to %s", s)
	}
	for _, k := range g.Add {
		if s.field(k) == nil {
			return no("KeyAdditions lists %q, which is not a key of %s", k, s)
		}
	}
	for _, k := range g.Remove {
		if s.field(k) != nil {
			return no("KeyRemovals lists %q, which is still a key of %s", k, s)
		}
	}
	return nil
}

// migrated compares a place that is migrated with what it was.
func (e *evolving) migrated(was, now *place, at []string, s step) {
	a, b, g := was.s, now.s, now.s.Migration
	fixed := a.Kind == FixedSchema && b.Kind == FixedSchema
	if g.Records != nil {
		e.findDropped(was, g, nil)
	}
	switch {
	case len(at) == 0 && a.Kind != ClassSchema:
		e.fail(at, a, b, "the top-level type of a PState cannot be changed; declare a new PState with a different name")
	case a.Subindexed && !b.Subindexed:
		e.fail(at, a, b, staysSubindexed(a, b))
	case was.indexed() && !now.indexed():
		e.fail(at, a, b, "a collection that contains a subindexed structure cannot be converted to one value; add "+
			"Subindexed() to its schema and migrate its elements instead")
	case was.indexed() && !a.Subindexed && !g.Identity && e.running.ids[locate(at)] == "":
		e.fail(at, a, b, "this collection is already stored element by element, so the migration function would never "+
			"run; wrap the schema of its elements in Migrated instead")
	case was.indexed() && a.Kind != b.Kind:
		e.fail(at, a, b, "the type of a subindexed structure cannot be changed; declare a new key or PState instead")
	case was.indexed():
		if !g.Identity {
			e.Ineffective = append(e.Ineffective, &UpdateError{e.d.Name, locate(at), "already subindexed", "", fmt.Sprintf(
				"the function of migration %q would not receive it; wrap the schema of its elements in Migrated instead", g.ID)})
		}
		if a.NoSize && !b.NoSize {
			e.fail(at, a, b, "size tracking cannot be turned on for existing data; keep WithoutSize")
		}
		e.inside(was, now, at, s)
	case now.indexed():
		// fn makes a plain collection, which is stored element by element.
	case (was.deep() || now.deep()) && !fixed:
		e.fail(at, a, b, "a FixedKeys schema that contains subindexed structures cannot be migrated to or from another "+
			"type; declare a new PState instead")
	}
	if !fixed {
		return
	}
	for _, f := range b.Fields {
		p, q := was.fields[f.Key], now.fields[f.Key]
		next := append(slices.Clone(at), fmt.Sprintf("%q", f.Key))
		switch {
		case p == nil && !slices.Contains(g.Add, f.Key):
			e.errs = append(e.errs, &UpdateError{e.d.Name, locate(next), "absent", f.Schema.String(),
				fmt.Sprintf("a migration must list the keys that it adds: add KeyAdditions(%q)", f.Key)})
		case p == nil || !p.deep() && !q.deep():
		case p.indexed() != q.indexed():
			e.fail(next, p.s, q.s, "an existing fixed key cannot change between plain and subindexed; add a new key instead")
		default:
			e.compare(p, q, next, step{})
		}
	}
	for _, f := range a.Fields {
		if now.fields[f.Key] == nil && !slices.Contains(g.Remove, f.Key) {
			e.errs = append(e.errs, &UpdateError{e.d.Name, locate(append(slices.Clone(at), fmt.Sprintf("%q", f.Key))),
				f.Schema.String(), "missing", fmt.Sprintf("a migration must list the keys that it removes: add "+
					"KeyRemovals(%q)", f.Key)})
		}
	}
}

// stored is what a shape tells of migrations: their ids by place.
type stored struct {
	ids map[string]string
	// since holds part.since by place. It is nil in a shape of v0.6.0 or earlier, whose parts all began together.
	since *value.Map
	// undoes holds part.undoes by place.
	undoes *value.Map
	done   bool
}

func (m *migration) shape() *value.Map {
	ids, since, undoes := value.EmptyMap, value.EmptyMap, value.EmptyMap
	for _, p := range m.parts {
		ids = ids.Set(locate(p.at), p.pl.mig.ID)
		since = since.Set(locate(p.at), p.since)
		undoes = undoes.Set(locate(p.at), p.undoes)
	}
	return value.MapOf("ids", ids, "since", since, "undoes", undoes, "done", m.done)
}

func readMigration(v any) stored {
	m, _ := v.(*value.Map)
	out := stored{ids: map[string]string{}}
	out.done, _ = at(m, "done").(bool)
	out.since, _ = at(m, "since").(*value.Map)
	out.undoes, _ = at(m, "undoes").(*value.Map)
	ids, _ := at(m, "ids").(*value.Map)
	for k, v := range ids.All() {
		where, _ := k.(string)
		out.ids[where], _ = v.(string)
	}
	return out
}

// migrations decides what is left to migrate.
func (e *evolving) migrations(finished bool) {
	done := e.running.done || finished
	ids := map[string]string{}
	same := true
	if m := e.d.migration; m != nil {
		for i := range m.parts {
			p := &m.parts[i]
			where := locate(p.at)
			ids[where], p.since = p.pl.mig.ID, e.d.gen
			if since, ok := at(e.running.since, where).(int64); ok {
				p.since = since
			}
			switch previous := e.running.ids[where]; {
			case previous == p.pl.mig.ID:
				p.undoes, _ = at(e.running.undoes, where).(int64)
				continue
			case previous == "" || done:
			case p.pl.mig.ID == UndoID(previous) && e.d.Before != nil:
				p.undoes, e.Undoes = p.since, true
				e.checkUndo(where, previous)
			default:
				e.Abandoned = append(e.Abandoned, previous)
			}
			same, p.since = false, e.d.gen+1
		}
	}
	for where, id := range e.running.ids {
		if !done && ids[where] == "" {
			advice := FailedMigrationAdvice(id, e.d.Before != nil)
			if e.unsplits {
				advice = fmt.Sprintf("Subindexing cannot be undone. To return to the previous version, keep this Migrated and "+
					"its ID %q in that version, with a function that does not fail, such as ops.Identity", id)
			}
			e.errs = append(e.errs, &UpdateError{e.d.Name, where, fmt.Sprintf("being migrated (migration %q)", id), "",
				"the migration has not finished, or a task has not confirmed that it has; keep Migrated in the schema " +
					"until Migrations reports that the migration is done. " + advice})
		}
	}
	if m := e.d.migration; m != nil {
		if m.done = same && done; !same {
			e.d.gen++
		}
	}
}

package engine

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// typeCheck compares the record types in a module's data with a new version of the module.
type typeCheck struct {
	m       *Module
	prog    *task.Program
	catalog *recordtype.Catalog
	// old is the metadata before the update. Its facts can be extended between runs.
	old *numbers
	// unfinished holds the objects whose previous migration has not finished.
	unfinished map[string]bool
}

// typeReport is the result of a typeCheck.
type typeReport struct {
	refused             error
	confirmed, doubtful []error
	pending             recordtype.Inventory
}

func (c *typeCheck) run() typeReport {
	r := typeReport{pending: recordtype.Inventory{}}
	for _, check := range c.checks() {
		result := check.Run(check.facts)
		r.refused = pstate.Join(r.refused, pstate.Join(updateErrors(check.Object, result.Refused)...))
		r.confirmed = append(r.confirmed, updateErrors(check.Object, result.Confirmed)...)
		r.doubtful = append(r.doubtful, updateErrors(check.Object, result.Doubtful)...)
		r.pending[check.Object] = result.Pending
	}
	return r
}

func updateErrors(object string, problems []recordtype.Problem) (errs []error) {
	for _, p := range problems {
		e := &UpdateError{Object: object, At: p.Change, Was: p.Was, Want: p.Want, Do: p.Do}
		if e.At == e.Was {
			e.At = "record type"
		}
		if !isObject(object) {
			e.Object = "topology " + object
		}
		errs = append(errs, e)
	}
	return errs
}

// objectCheck is the check of one depot, PState or topology.
type objectCheck struct {
	recordtype.Check
	facts recordtype.Facts
}

func (c *typeCheck) checks() (out []objectCheck) {
	baseline := &c.old.types
	held, untyped := c.facts()
	keys := c.keyTypes(held)
	// A value that selects a task matters only if it has placed data in a PState that the new version keeps.
	keeps := map[int]bool{}
	add := func(name, stored string, placesData bool, generation int64, migrations map[int][]*recordtype.Migration) {
		facts := held[stored]
		if !placesData || c.prog.Tasks == 1 {
			maps.DeleteFunc(facts, func(f recordtype.Fact, _ bool) bool { return f.Role == recordtype.Partition })
		}
		if len(facts) == 0 {
			return
		}
		previous, _ := c.old.shapes[name].Get("gen")
		check := recordtype.Check{
			Object: name, Old: cmp.Or(baseline.Omitted[name], baseline.Catalog, untyped), New: c.catalog, Keys: keys,
			Confirmed: c.m.Confirmed[name], Migrations: migrations, Resumed: previous == any(generation),
		}
		if c.unfinished[name] {
			check.Pending = baseline.pending[name]
		}
		for _, d := range c.prog.Depots {
			if d.Name == name && placesData && c.prog.Partitions(d.Global) > 1 {
				check.HashBy = d.Field
			}
		}
		out = append(out, objectCheck{check, facts})
	}
	for _, p := range c.prog.PStates {
		if p.Mirror == nil && c.old.shapes[p.Name] != nil {
			keeps[p.Owner] = true
			generation, _, _ := p.Migrates()
			add(p.Name, p.Name, true, generation, p.RecordMigrations())
		}
	}
	for _, d := range c.prog.Depots {
		if m := d.Migration; m != nil && !m.Done && m.Records != nil {
			add(d.Name, d.Name, len(keeps) > 0, m.Gen, map[int][]*recordtype.Migration{0: {m.Records}})
		} else if d.Mirror == nil {
			add(d.Name, d.Name, len(keeps) > 0, 0, nil)
		}
	}
	for i, s := range c.prog.Streams {
		add(s.Name, "topology "+s.Name, keeps[i], 0, nil)
	}
	for i, s := range c.prog.Microbatches {
		add(s.Name, "microbatch "+s.Name, keeps[len(c.prog.Streams)+i], 0, nil)
	}
	return out
}

// facts returns a copy of the old version's facts. For a PState that was written without facts, it assumes that every
// class of the schema has been stored. untyped describes these classes.
func (c *typeCheck) facts() (held recordtype.Inventory, untyped *recordtype.Catalog) {
	held, untyped = recordtype.Inventory{}, recordtype.NewCatalog(nil, nil)
	for name, facts := range c.old.types.held {
		held[name] = maps.Clone(facts)
	}
	for name, shape := range c.old.shapes {
		if c.old.objects[name] >= c.old.types.TrackedFrom {
			continue
		}
		for _, f := range pstate.Classes(shape) {
			untyped.AddUntyped(f.Record)
			held.Of(name).Add(f)
			f.Kind = value.KindNone
			for _, f.Field = range f.Record.Fields {
				held.Of(name).Add(f)
			}
		}
	}
	return held, untyped
}

// keyTypes returns the names of the record types in the keys of PStates, including PStates that are being deleted.
func (c *typeCheck) keyTypes(held recordtype.Inventory) map[string]bool {
	keys := map[string]bool{}
	note := func(facts []recordtype.Fact) {
		for _, f := range facts {
			if f.Role >= recordtype.Key {
				keys[f.Record.Name] = true
			}
		}
	}
	for name, facts := range held {
		if strings.HasPrefix(name, "$$") {
			note(slices.Collect(maps.Keys(facts)))
		}
	}
	for _, p := range c.prog.PStates {
		if p.Mirror == nil && len(held) > 0 {
			note(pstate.Classes(p.Shape()))
		}
	}
	return keys
}

// accept stores the new version's types in num, and makes its migrations fail for records that they must convert but do
// not.
func (c *typeCheck) accept(num *numbers, r typeReport) {
	old := &c.old.types
	num.types = storedTypes{
		Catalog: c.catalog, Omitted: map[string]*recordtype.Catalog{}, TrackedFrom: old.TrackedFrom, pending: r.pending,
	}
	for name := range num.shapes {
		if !num.used[name] {
			num.types.Omitted[name], r.pending[name] = cmp.Or(old.Omitted[name], old.Catalog), old.pending[name]
		}
	}
	for _, p := range c.prog.PStates {
		if pending := r.pending[p.Name]; len(pending) > 0 {
			p.GuardMigrations(pending)
		}
	}
	for _, d := range c.prog.Depots {
		if pending := r.pending[d.Name]; len(pending) > 0 {
			d.Migration.Fn = recordtype.Guard(pending, d.Migration.Fn)
		}
	}
}

// warn reports the differences that are not refused. A program that uses the library can have types that its module
// does not refer to. Each of these is compared with the data when the program first uses it.
func (c *typeCheck) warn(r typeReport) {
	module, known := c.m.Name, &recordtype.Catalog{Structs: c.catalog.Structs}
	warn := func(errs []error) {
		for _, err := range errs {
			if value.Warn != nil {
				value.Warn("module " + module + ": " + err.Error())
			}
		}
	}
	if warn(r.doubtful); c.catalog.Complete {
		return
	}
	for _, check := range c.checks() {
		unknown := map[string]bool{}
		for f := range check.facts {
			if c.catalog.Structs[f.Record.Name] == nil {
				unknown[f.Record.Name] = true
			}
		}
		for _, name := range slices.Sorted(maps.Keys(unknown)) {
			value.WhenRegistered(name, module+check.Object, func(t reflect.Type) {
				late, facts := check.Check, maps.Clone(check.facts)
				late.Old, late.New = known, recordtype.NewCatalog([]reflect.Type{t}, nil)
				maps.DeleteFunc(facts, func(f recordtype.Fact, _ bool) bool { return f.Record.Name != name })
				result := late.Run(facts)
				warn(updateErrors(late.Object, append(result.Refused, result.Doubtful...)))
			})
		}
	}
}

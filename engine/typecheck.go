package engine

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// typeCheck compares the record types in a module's data with a new version of the module.
type typeCheck struct {
	m    *Module
	prog *task.Program
	moduleTypes
	// old is the metadata before the update. Its facts can be extended between runs.
	old *numbers
	// unfinished holds the objects whose previous migration has not finished.
	unfinished map[string]bool
	// evolved holds the effects on each object's migrations.
	evolved map[string]pstate.Evolution
}

func newTypeCheck(m *Module, prog *task.Program, old *numbers) typeCheck {
	return typeCheck{m, prog, m.types(), old, map[string]bool{}, map[string]pstate.Evolution{}}
}

// typeReport is the result of a typeCheck.
type typeReport struct {
	refused error
	// marshaled holds those of the refusals that concern the unexported fields of keys.
	marshaled error
	confirmed []error
	doubtful  []Change
	pending   recordtype.Inventory
	retired   map[string]map[string][]*recordtype.Struct
	rehashed  map[string]bool
	expected  map[string][]recordtype.MapProblem
	// unreadable holds the refusals of the objects that have missed a migration. A worker starts in spite of them.
	unreadable map[string]error
}

// blocked returns the refusals of the unreadable objects, in order.
func (r typeReport) blocked() (errs []error) {
	for _, name := range slices.Sorted(maps.Keys(r.unreadable)) {
		errs = append(errs, r.unreadable[name])
	}
	return errs
}

func (c *typeCheck) run() typeReport {
	r := typeReport{
		pending: recordtype.Inventory{}, retired: map[string]map[string][]*recordtype.Struct{}, rehashed: map[string]bool{},
		unreadable: map[string]error{}, expected: map[string][]recordtype.MapProblem{},
	}
	// Data that v0.4.0 or earlier wrote has no catalog, so it is not known whether a repeated key is new.
	if old := c.old.types.Catalog; old != nil || c.old.fresh {
		r.refused = c.ambiguities(old)
	}
	for _, check := range c.checks() {
		name := check.Object
		since, missed := c.old.types.Missed[name]
		if missed && check.generation <= since {
			check.Problems = append(check.Problems, missedMigration)
		}
		if c.old.types.Rehashed[name] || check.partitioned && check.Rehashed(check.facts) {
			r.rehashed[name] = true
		}
		result := check.Run(check.facts)
		if refused := pstate.Join(updateErrors(name, result.Refused)...); missed && refused != nil {
			r.unreadable[name] = refused
		} else {
			r.refused = pstate.Join(r.refused, refused)
			marshaled := slices.DeleteFunc(result.Refused, func(p recordtype.Problem) bool { return !p.OfMarshaled })
			r.marshaled = pstate.Join(r.marshaled, pstate.Join(updateErrors(name, marshaled)...))
		}
		r.confirmed = append(r.confirmed, updateErrors(name, result.Confirmed)...)
		r.doubtful = append(r.doubtful, doubts(name, result.Doubtful)...)
		r.pending[name], r.expected[name] = result.Pending, result.Expected
		if len(result.Retired) > 0 {
			r.retired[name] = result.Retired
		}
	}
	return r
}

// ambiguities refuses the types whose records or fields could not be told apart.
func (t moduleTypes) ambiguities(old *recordtype.Catalog) error {
	return cmp.Or(value.CheckNamesakes(t.current), t.repeatedKeys(old))
}

// repeatedKeys refuses the structs that have two fields with one key, except those of the old catalog, which may be
// nil. A migration can take such a struct, to read the records that were stored with it.
func (t moduleTypes) repeatedKeys(old *recordtype.Catalog) error {
	old = cmp.Or(old, &recordtype.Catalog{})
	if t.catalog.RepeatedKeys(old) == nil {
		return nil
	}
	return pstate.Join(recordtype.NewCatalog(t.current, nil).RepeatedKeys(old)...)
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

// doubts returns the warning or the refusal for each uncertain problem.
func doubts(object string, problems []recordtype.Problem) []Change {
	changes := appendErrors(nil, ActionWarn, updateErrors(object, problems))
	for i, p := range problems {
		changes[i] = changes[i].DamagesIf(p.Damages)
	}
	return changes
}

// objectCheck is the check of one depot, PState or topology.
type objectCheck struct {
	recordtype.Check
	facts recordtype.Facts
	// generation counts the migrations of the object. It is 0 for a depot that has none to run.
	generation int64
	// partitioned is set for a depot whose records determine their partitions.
	partitioned bool
}

func (c *typeCheck) checks() (out []objectCheck) {
	baseline := &c.old.types
	held, untyped := c.facts()
	var shapes []*value.Map
	for _, p := range c.prog.PStates {
		if p.Mirror == nil && len(held) > 0 {
			shapes = append(shapes, p.Shape())
		}
	}
	keys := c.catalog.WithFields(keyTypes(held, shapes))
	oldKeys := keyTypes(held, slices.Collect(maps.Values(c.old.shapes)))
	// A value that selects a task matters only if it has placed data in a PState that the new version keeps.
	keeps := map[int]bool{}
	add := func(name, stored string, placesData bool, generation int64, migrations []pstate.Conversion) {
		facts := held[stored]
		_, missed := baseline.Missed[name]
		if len(facts) == 0 && !missed && !baseline.Rehashed[name] {
			return
		}
		old := cmp.Or(baseline.catalogOf(name), untyped)
		check := recordtype.Check{
			Object: name, Old: old, New: c.catalog, Retired: baseline.Retired[name], Keys: keys,
			OldKeys: old.WithFields(oldKeys), PlacesData: placesData && c.prog.Tasks > 1, Confirmed: c.m.Confirmed[name],
			Migrations: map[int][]*recordtype.Migration{}, Begins: map[int]bool{}, Undoes: c.evolved[name].Undoes,
		}
		for _, m := range migrations {
			check.Migrations[m.Node] = append(check.Migrations[m.Node], m.Records...)
			check.Begins[m.Node] = m.Begins
		}
		if baseline.Confirmed[name] != nil && !old.Equal(c.catalog) {
			check.Leftover = baseline.Confirmed[name]
		}
		if c.unfinished[name] || missed {
			check.Pending = baseline.pending[name]
		}
		partitioned := false
		for _, d := range c.prog.Depots {
			if d.Name == name && d.Partition != nil && c.prog.Partitions(d.Global) > 1 {
				partitioned, check.HashBy = true, d.Field
			}
		}
		for _, p := range c.prog.PStates {
			if p.Mirror == nil && c.old.shapes[p.Name] == nil && p.Schema.AcceptsAnyKey() && c.catalog.Connects(name, p.Name) {
				check.AnyKey = p.Name
			}
		}
		check.Rebuilt = c.catalog.WithFields(keyTypes(nil, c.rebuiltFrom(name)))
		check.KeyFields = map[string]string{}
		for _, v := range c.keyVars[name] {
			if c.old.shapes[v.pstate] != nil {
				check.KeyFields[v.name] = v.pstate
			}
		}
		out = append(out, objectCheck{check, facts, generation, partitioned})
	}
	for _, p := range c.prog.PStates {
		if p.Mirror == nil && c.old.shapes[p.Name] != nil {
			keeps[p.Owner] = true
			generation, _, _ := p.Migrates()
			add(p.Name, p.Name, true, generation, p.Conversions(generationOf(c.old.shapes[p.Name])))
		}
	}
	for _, d := range c.prog.Depots {
		if m := d.Migration; m != nil && !m.Done && m.Records != nil {
			add(d.Name, d.Name, len(keeps) > 0, m.Gen, []pstate.Conversion{c.depotConversion(d)})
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

// rebuiltFrom returns the shapes of the new PStates that a new source fills with the stored records of a depot.
func (c *typeCheck) rebuiltFrom(depot string) (shapes []*value.Map) {
	eachSource(c.prog, func(topology, _ int, s *task.Source) {
		if c.prog.Depots[s.Depot].Name != depot || s.Object < c.old.next || s.Start.From == task.FromEnd {
			return
		}
		for _, p := range c.prog.PStates {
			if p.Mirror == nil && p.Owner == topology && c.old.shapes[p.Name] == nil && c.catalog.Connects(depot, p.Name) {
				shapes = append(shapes, p.Shape())
			}
		}
	})
	return shapes
}

// facts returns a copy of the old version's facts. For a PState that was written without facts, it assumes that every
// class of the schema has been stored. untyped describes these classes.
func (c *typeCheck) facts() (held recordtype.Inventory, untyped *recordtype.Catalog) {
	held, untyped = recordtype.Inventory{}, recordtype.NewCatalog(nil, nil)
	untyped.Format = 0 // it has no bodies, which must not make the module's functions look new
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

// keyTypes returns the names of the record types in the stored keys of PStates, including PStates that are being
// deleted, and in the keys of the given shapes.
func keyTypes(held recordtype.Inventory, shapes []*value.Map) map[string]bool {
	keys := map[string]bool{}
	note := func(facts []recordtype.Fact) {
		for _, f := range facts {
			if f.Role >= recordtype.Key {
				keys[f.Record.Name] = true
			}
		}
	}
	for name, facts := range held {
		if isPState(name) {
			note(slices.Collect(maps.Keys(facts)))
		}
	}
	for _, shape := range shapes {
		note(pstate.Classes(shape))
	}
	return keys
}

// accept stores the new version's types in num, and makes its migrations fail for records that they must convert but do
// not.
func (c *typeCheck) accept(num *numbers, r typeReport) {
	old := &c.old.types
	num.types = storedTypes{
		Catalog: c.catalog, Omitted: map[string]*recordtype.Catalog{}, TrackedFrom: old.TrackedFrom, pending: r.pending,
		Retired: r.retired, Rehashed: r.rehashed, migrationRecords: num.types.migrationRecords,
		Missed: map[string]int64{}, MapsTracked: map[string]bool{}, Confirmed: c.m.Confirmed,
	}
	c.trackMaps(num)
	c.blockMissed(num, r)
	for name := range num.shapes {
		if !num.used[name] {
			num.types.Omitted[name], r.pending[name] = old.catalogOf(name), old.pending[name]
			if old.Retired[name] != nil {
				r.retired[name] = old.Retired[name]
			}
			if generation, missed := old.Missed[name]; missed {
				num.types.Missed[name] = generation
			}
			if old.Rehashed[name] {
				r.rehashed[name] = true
			}
		}
	}
	for _, p := range c.prog.PStates {
		if pending := r.pending[p.Name]; len(pending) > 0 && p.Unreadable == nil {
			p.GuardMigrations(pending)
		}
	}
	for _, d := range c.prog.Depots {
		if pending := r.pending[d.Name]; len(pending) > 0 && d.Unreadable == nil {
			d.Migration.Fn = recordtype.Guard(pending, d.Migration.Fn)
			if d.Migration.Stored != nil {
				d.Migration.Stored = recordtype.Guard(pending, d.Migration.Stored)
			}
		}
	}
}

// trackMaps selects the keys that the new version tracks in the Maps of its objects.
func (c *typeCheck) trackMaps(num *numbers) {
	keysOf := func(name string) []string {
		was, keys := c.old.types.Catalog.MapKeys(name), c.catalog.MapKeys(name)
		gained := slices.ContainsFunc(keys, func(key string) bool { return !slices.Contains(was, key) })
		if keys != nil && (c.old.shapes[name] == nil || c.old.types.MapsTracked[name] && !gained) {
			num.types.MapsTracked[name] = true
		}
		return keys
	}
	for _, d := range c.prog.Depots {
		d.MapKeys = keysOf(d.Name)
	}
	for _, p := range c.prog.PStates {
		p.MapKeys = keysOf(p.Name)
	}
}

// checkLateTypes covers the types that a program which uses the library has, but its module does not refer to. Each of
// these is compared with the data when the program first uses it.
func (c *typeCheck) checkLateTypes() {
	module, known := c.m.Name, &recordtype.Catalog{Structs: c.catalog.Structs}
	warn := func(errs []error) {
		for _, err := range errs {
			if value.Warn != nil {
				value.Warn("module " + module + ": " + err.Error())
			}
		}
	}
	for _, check := range c.checks() {
		isUntracked := c.old.objects[check.Object] < c.old.types.TrackedFrom
		unknown := map[string]bool{}
		for f := range check.facts {
			// A complete catalog lacks only the types of dependencies, and those that the program has removed.
			name := f.Record.Name
			if !f.OfMap() && c.catalog.Structs[name] == nil && (!c.catalog.Complete || value.GoTypes(name) == nil) {
				unknown[name] = true
			}
		}
		for _, name := range slices.Sorted(maps.Keys(unknown)) {
			value.WhenRegistered(name, module+check.Object, func(t reflect.Type) {
				late, facts := check.Check, maps.Clone(check.facts)
				late.Old, late.New, late.HashBy = known, recordtype.NewCatalog([]reflect.Type{t}, nil), ""
				// Nothing has recorded the type's earlier fields. Only the earliest releases ignored MarshalBinary.
				if !isUntracked {
					late.New.Marshaled = nil
				}
				maps.DeleteFunc(facts, func(f recordtype.Fact, _ bool) bool { return f.Record.Name != name })
				result := late.Run(facts)
				warn(updateErrors(late.Object, append(result.Refused, result.Doubtful...)))
			})
		}
	}
}

package recordtype

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A Check compares the facts about one object with a new version of its module.
type Check struct {
	// Object is the name of the depot, PState or topology.
	Object   string
	Old, New *Catalog
	// Keys holds the names of the types that the module uses in keys. Any stored record of such a type may become a key.
	Keys map[string]bool
	// HashBy is the field by which a depot places the data of PStates, if any.
	HashBy string
	// Confirmed lists the changes that the module accepts for the object.
	Confirmed []string
	// Migrations holds the new version's unfinished migrations by node. Resumed is set if they have already begun, and
	// will therefore not visit every row.
	Migrations map[int][]*Migration
	Resumed    bool
	// Pending holds the facts that an earlier update left to a migration, if that migration has not finished.
	Pending Facts
}

// A Problem is a difference between stored records and the code.
type Problem struct {
	// Change names the difference, for its confirmation.
	Change string
	// Was describes the records, Want the code, and Do the consequence and the remedies.
	Was, Want, Do string

	// invisible is set if correctly converted records have the same facts as unconverted ones.
	invisible bool
}

// Result is the outcome of a Check.
type Result struct {
	Refused, Confirmed []Problem
	// Doubtful lists the differences that the previous version may have had too. They do not prevent the update.
	Doubtful []Problem
	// Pending holds the facts that the migrations must eliminate.
	Pending Facts
}

// Run checks the facts.
func (c *Check) Run(facts Facts) Result {
	r := Result{Pending: Facts{}}
	sorted := facts.sorted()
	report := func(p Problem, certain bool) {
		list := &r.Refused
		if slices.Contains(c.Confirmed, p.Change) {
			list = &r.Confirmed
		} else if !certain {
			list = &r.Doubtful
		}
		if !slices.ContainsFunc(*list, func(q Problem) bool { return q.Change == p.Change }) {
			p.Do += ". To accept the consequence instead, add " + confirmation(c.Object, p.Change)
			*list = append(*list, p)
		}
	}
	for _, f := range sorted {
		if p := c.repartitioned(f); p != nil {
			report(*p, true)
		}
		p, certain := c.problem(f, sorted)
		switch {
		case p == nil:
		case slices.Contains(c.Confirmed, p.Change) || !c.migrates(f):
			p.Do += c.remedy(f)
			report(*p, certain)
		case certain && !p.invisible:
			r.Pending.Add(f)
		}
	}
	for _, node := range slices.Sorted(maps.Keys(c.Migrations)) {
		for _, m := range c.Migrations[node] {
			if p := m.misdirected(c.Old, c.Resumed, node, sorted); p != nil {
				report(*p, !c.Resumed)
			}
		}
	}
	return r
}

func confirmation(object, change string) string {
	return fmt.Sprintf("setup.ConfirmTypeChange(%q, %q)", object, change)
}

func (c *Check) isKey(f Fact) bool { return f.Role >= Key || c.Keys[f.Record.Name] }

// problem returns the problem that the new version introduces for a fact, or nil. certain is false if the previous
// version's types are not known well enough to tell whether the problem is new.
func (c *Check) problem(f Fact, all []Fact) (p *Problem, certain bool) {
	name, key := f.Record.Name, c.isKey(f)
	old := c.Old.Structs[name]
	if p = c.New.misfit(f, key); p != nil {
		if c.Pending[f] {
			return p, true
		}
		if old == nil && f.Role >= Key && f.Field == "" { // a version that wrote such keys would have left one that fits
			return p, !slices.ContainsFunc(all, func(g Fact) bool {
				return g.Field == "" && g.Record.Name == name && c.New.misfit(g, true) == nil
			})
		}
		// A field that was removed can return with a type that does not fit its stored values.
		returned := old != nil && f.Field != "" && !old[0].has(f.Field) && c.New.Structs[name][0].has(f.Field)
		if c.Old.misfit(f, key) == nil || returned && len(old) == 1 {
			// The old type of a field matters unless the field is gone.
			return p, old != nil && (f.Field == "" || !c.New.Structs[name][0].has(f.Field) ||
				!slices.ContainsFunc(old[0].Fields, func(f Field) bool { return f.Type == nil }))
		}
	}
	if f.Field != "" {
		return c.resized(f), true
	}
	return c.replaced(f, all), true
}

// repartitioned reports a change to the field that the depot hashes. A migration cannot move data between tasks.
func (c *Check) repartitioned(f Fact) *Problem {
	if f.Role != Value || f.Field == "" || f.Field != c.HashBy || c.New.misfit(f, true) == nil ||
		!slices.ContainsFunc(c.Old.Structs[f.Record.Name], func(s *Struct) bool {
			return s.field(f.Field) != nil && s.field(f.Field).Type != nil && s.misfit(f, true) == nil
		}) {
		return nil
	}
	p := c.New.misfit(f, true)
	p.Change = "HashBy " + p.Change
	p.Do = fmt.Sprintf("HashBy(%q) would send new records to other tasks than those that hold their data. Keep the "+
		"field's type, and if you rename the field, rename it in HashBy too", f.Field)
	return p
}

// misfit returns why the catalog's type does not fit a fact, or nil. Of several types with one name, any may fit.
func (c *Catalog) misfit(f Fact, key bool) (first *Problem) {
	for _, s := range c.Structs[f.Record.Name] {
		p := s.misfit(f, key)
		if p == nil {
			return nil
		}
		if first == nil || slices.ContainsFunc(f.Record.Fields, s.has) { // prefer a related type for the message
			first = p
		}
	}
	return first
}

func (s *Struct) misfit(f Fact, key bool) *Problem {
	r := f.Record
	stored := slices.DeleteFunc(slices.Clone(r.Fields), func(k string) bool { return k == value.BinaryField })
	p := &Problem{Change: r.Short() + "." + f.Field, Was: signature(r.Name, stored), Want: signature(r.Name, s.keys())}
	switch t := s.typeAt(f); {
	case f.Field == "":
		if !key || len(stored) == 0 && len(r.Fields) > 0 || slices.Equal(stored, s.keys()) {
			return nil
		}
		p.Change, p.Do = p.Was, orphaned(f)+". Keep the keys and the order of the fields"
	case !s.has(f.Field) && f.Field == value.BinaryField:
		p.Do = "the data that MarshalBinary stored would be lost. Keep the UnmarshalBinary method"
	case !s.has(f.Field):
		p.Do = fmt.Sprintf("the stored values of the field %s would be lost. %s", f.Field, s.tagAdvice(f))
	case t.holds(f, key):
		return nil
	default:
		p.Was, p.Want = describe(f), t.Go
		p.Do = "every Go function that takes the struct would fail for the stored records. Keep the field's type"
		if t.holds(f, false) {
			p.Do = orphaned(f) + ". Keep the field's type"
		}
	}
	return p
}

// tagAdvice explains how to keep a stored field that the struct lacks.
func (s *Struct) tagAdvice(f Fact) string {
	var added []string
	for _, field := range s.Fields {
		if f.Record.Index(field.Key) < 0 && (f.Path != "" || field.Type.holds(f, false)) {
			added = append(added, field.name)
		}
	}
	if added == nil {
		return "Keep the field"
	}
	return fmt.Sprintf("If you renamed it to %s, give that field the tag `rama:%q`", strings.Join(added, " or "), f.Field)
}

func orphaned(f Fact) string {
	if f.Role == Partition {
		return "these records are hashed to select a task, so work would move away from the data that it has stored"
	}
	return "these records are used in keys or set elements, so new records would not match the stored ones"
}

func describe(f Fact) string {
	switch {
	case f.Inner != nil:
		return "a record " + f.Inner.Name
	case f.Kind == value.KindNil:
		return "a nil value"
	case f.Kind == value.KindLong && f.Size%2 == 1:
		return "a negative Long"
	case f.Kind == value.KindLong && f.Size > 0:
		return fmt.Sprintf("a Long of at least %d", int64(1)<<widths[f.Size/2-1])
	}
	return "a " + f.Kind.String()
}

// resized finds the two changes that facts do not reveal: an array's length, and the precision of a number in a key.
func (c *Check) resized(f Fact) *Problem {
	old, next := c.Old.Structs[f.Record.Name], c.New.Structs[f.Record.Name]
	if len(old) != 1 || len(next) != 1 {
		return nil
	}
	was, t := old[0].typeAt(f), next[0].typeAt(f)
	if was == nil || t == nil || t.Kind != f.Kind {
		return nil
	}
	p := &Problem{Change: f.Record.Short() + "." + f.Field, Was: was.Go, Want: t.Go, invisible: true}
	switch {
	case t.Len != 0 && t.Len != was.Len:
		p.Do = "stored values of another length cannot be converted. Use a slice"
	case was.Kind == value.KindDouble && was.Bits < t.Bits && c.isKey(f):
		p.Do = orphaned(f) + ". Keep the field's type"
	default:
		return nil
	}
	return p
}

// replaced reports a stored type whose place in the code another type may have taken, as after a rename.
func (c *Check) replaced(f Fact, all []Fact) *Problem {
	name := f.Record.Name
	p := &Problem{Change: short(name), Was: "the type " + name}
	was, now := c.Old.Cases[c.Object], c.New.Cases[c.Object]
	if f.Role == Value && !slices.Contains(now, name) {
		added := slices.DeleteFunc(slices.Clone(now), func(n string) bool { return slices.Contains(was, n) })
		if slices.Contains(was, name) && len(added) > 0 || c.Pending[f] && len(now) > 0 && !c.isKey(f) {
			p.Want = "without a branch (SubSource handles " + strings.Join(now, ", ") + ")"
			p.Do = "a backlog, a retry or a replay would not process the stored records. Keep the type and its On branch"
			return p
		}
	}
	unknown := c.New.Structs[name] == nil
	undeclared := unknown && c.Old.Structs[name] != nil && c.New.Complete
	unused := c.Old.Used[name] && !c.New.Used[name]
	var successors []string
	compatible := false
	for _, n := range slices.Sorted(maps.Keys(c.New.Structs)) {
		if undeclared && c.Old.Structs[n] == nil && n != anonymous || unused && c.New.Used[n] && !c.Old.Used[n] {
			successors = append(successors, n)
			compatible = compatible || !slices.ContainsFunc(all, func(g Fact) bool {
				return g.Record == f.Record && c.New.Structs[n][0].misfit(g, false) != nil
			})
		}
	}
	exists := !unknown || !c.New.Complete && value.GoTypes(name) != nil
	switch {
	case unknown && c.Pending[f], undeclared && c.isKey(f):
	case successors == nil, compatible && exists && !c.isKey(f):
		return nil
	}
	p.Want = "missing from the module"
	if successors != nil {
		p.Want += " (new types: " + strings.Join(successors, ", ") + ")"
	}
	if p.Do = "stored records keep the name and package of their type, so another type does not match them"; c.isKey(f) {
		p.Do = orphaned(f)
	}
	p.Do += fmt.Sprintf(". Keep using the type (if only clients use it, add setup.DeclareTypes(%s{}))", short(name))
	return p
}

// migrates reports whether a migration will receive the values of a fact intact.
func (c *Check) migrates(f Fact) bool {
	return f.Role < RowKey && (!c.Resumed || c.Pending[f]) &&
		slices.ContainsFunc(c.Migrations[f.Node], func(m *Migration) bool { return m.receives(f) })
}

// remedy completes the advice of a problem with the way to convert the data.
func (c *Check) remedy(f Fact) string {
	call := `Migrated(schema, "new id", fn)`
	switch {
	case f.Role >= RowKey:
		return ", or build a new PState from the depot, because keys cannot be migrated"
	case c.Resumed && c.Migrations[f.Node] != nil:
		call = "a migration that has a new ID"
	case strings.HasPrefix(c.Object, "*"):
		call = `DepotMigration("new id", fn)`
	}
	param := "a *Record or a copy of the old struct (for a collection, a slice or map of them)"
	if f.Role != Value {
		param = "the enclosing value, as any or with copies of the old structs"
	}
	if c.Migrations[f.Node] != nil && !c.Resumed {
		return ", or let the migration's function take " + param + ", because its parameter cannot hold these values"
	}
	return ", or convert the records with " + call + ", where fn takes " + param
}

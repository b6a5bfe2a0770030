package recordtype

import (
	"cmp"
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
	// Retired holds the last known structs of the stored types that Old no longer describes.
	Retired map[string][]*Struct
	// Keys holds the names of the types that the module uses in keys. Any stored record of such a type may become a key.
	// OldKeys is the same for the previous version.
	Keys, OldKeys map[string]bool
	// AnyKey names a new PState that accepts keys of any class, and that the object's records can reach.
	AnyKey string
	// Rebuilt holds the types in the keys of the new PStates that a new source fills with the depot's stored records.
	Rebuilt map[string]bool
	// KeyFields maps the fields of a depot's records that its sources use as keys to a PState that has stored them.
	KeyFields map[string]string
	// HashBy is the field that selects one of a depot's partitions, if any.
	HashBy string
	// PlacesData is set if the object's hashes have selected the tasks of data that the new version keeps.
	PlacesData bool
	// Confirmed lists the changes that the module accepts for the object.
	Confirmed []string
	// Leftover lists the confirmations that were given for an earlier version of the types.
	Leftover []string
	// Migrations holds the new version's unfinished migrations by node. Begins holds the nodes whose migrations are new,
	// and will therefore visit every row.
	Migrations map[int][]*Migration
	Begins     map[int]bool
	// Pending holds the facts that an earlier update left to a migration, if that migration has not finished.
	Pending Facts
	// Undoes is set if the new migrations skip the rows that have the Pending facts.
	Undoes bool
	// Problems holds the problems that the caller has found, so that they can be confirmed like the others.
	Problems []Problem
}

// A Problem is a difference between stored records and the code.
type Problem struct {
	// Change names the difference, for its confirmation.
	Change string
	// Was describes the records, Want the code, and Do the consequence and the remedies.
	Was, Want, Do string

	// Uncertain is set if the problem rests on an inference about what the code does with the records, or if the previous
	// version may have had it too. No migration has to resolve such a problem, and it does not stop a worker.
	Uncertain bool
	// Damages is set for an uncertain problem that the new version introduces, and that makes the code lose or misread
	// the values that it used to read. An update is refused for it. Other uncertain problems are warnings.
	Damages bool
	// OfMarshaled is set for a change in Catalog.Marshaled. An upgrade can cause such a problem in an unchanged module.
	OfMarshaled bool

	// invisible is set if correctly converted records have the same facts as unconverted ones.
	invisible bool
}

// Result is the outcome of a Check.
type Result struct {
	Refused, Confirmed []Problem
	// Doubtful lists the uncertain problems.
	Doubtful []Problem
	// Expected lists the problems with Maps that a new migration may or may not resolve.
	Expected []MapProblem
	// Pending holds the facts that the migrations must eliminate.
	Pending Facts
	// Retired is Check.Retired for the next version.
	Retired map[string][]*Struct
}

// Run checks the facts.
func (c *Check) Run(facts Facts) Result {
	r := Result{Pending: Facts{}, Retired: map[string][]*Struct{}}
	sorted := slices.DeleteFunc(facts.sorted(), func(f Fact) bool { return f.Role == Partition && !c.PlacesData })
	ofMaps := slices.DeleteFunc(slices.Clone(sorted), func(f Fact) bool { return !f.OfMap() })
	sorted = slices.DeleteFunc(sorted, Fact.OfMap)
	shapes := c.shapes(sorted)
	report := func(p Problem) {
		list := &r.Refused
		if c.confirms(p) {
			list = &r.Confirmed
		} else if p.Uncertain {
			list = &r.Doubtful
		}
		if !slices.ContainsFunc(*list, func(q Problem) bool { return q.Change == p.Change }) {
			p.Do += ". To accept the consequence instead, add " + Confirmation(c.Object, c.confirmationOf(p))
			*list = append(*list, p)
		}
	}
	for _, p := range c.Problems {
		report(p)
	}
	for _, f := range sorted {
		if p := c.repartitioned(f, shapes[f.Record]); p != nil && c.PlacesData {
			report(*p)
		}
		if p := c.rekeyed(f, shapes[f.Record]); p != nil {
			report(*p)
		}
		switch p := c.problem(f, shapes[f.Record]); {
		case p == nil:
		case c.confirms(*p) || !c.migrates(f) || c.skipsHolder(f, sorted):
			p.Do += c.remedy(f)
			report(*p)
		case !p.Uncertain && !p.invisible:
			r.Pending.Add(f)
		case p.Uncertain && c.isPState() && c.Keys[f.Record.Name] &&
			!slices.ContainsFunc(c.Migrations[f.Node], func(m *Migration) bool { return m.rebuilds }):
			p.Do += ", or let the migration's function take the struct, so that the records get its current fields"
			report(*p)
		}
		if name := f.Record.Name; c.New.Structs[name] == nil && c.previous(name) != nil {
			r.Retired[name] = c.previous(name)
		}
	}
	for _, f := range ofMaps {
		if p := c.misreadMap(f); p != nil && !c.convertsMaps(f) {
			report(*p)
		} else if p != nil && !c.confirms(*p) {
			r.Expected = append(r.Expected, c.mapProblem(*p, f))
		}
	}
	for _, node := range slices.Sorted(maps.Keys(c.Migrations)) {
		for _, m := range c.Migrations[node] {
			if p := m.misdirected(c.Old, !c.Begins[node], node, sorted); p != nil {
				p.Uncertain = p.Uncertain || !c.Begins[node]
				report(*p)
			}
		}
	}
	return r
}

// confirmationOf returns the name under which a problem can be confirmed. Another change of the same field gets a
// number, so that a leftover call does not confirm it.
func (c *Check) confirmationOf(p Problem) string {
	name := p.Change
	for n := 2; slices.Contains(c.Leftover, name); n++ {
		name = fmt.Sprintf("%s #%d", p.Change, n)
	}
	return name
}

func (c *Check) confirms(p Problem) bool { return slices.Contains(c.Confirmed, c.confirmationOf(p)) }

// Confirmation returns the call with which a module accepts a change to an object.
func Confirmation(object, change string) string {
	return fmt.Sprintf("setup.ConfirmTypeChange(%q, %q)", object, change)
}

func (c *Check) isPState() bool { return strings.HasPrefix(c.Object, "$$") }

// isKey reports whether the records of a fact must keep their exact form in the new version.
func (c *Check) isKey(f Fact) bool {
	return f.Role >= Key || c.Keys[f.Record.Name] || c.isCompared(c.New, f)
}

// wasKey is isKey for the previous version.
func (c *Check) wasKey(f Fact) bool {
	return f.Role >= Key || c.OldKeys[f.Record.Name] || c.isCompared(c.Old, f) ||
		c.Old.Format == 0 && c.isCompared(c.New, f) && c.Old.Equal(c.New)
}

// isCompared reports whether a version may compare stored records that value.Equivalent cannot convert, because their
// struct has no name.
func (c *Check) isCompared(version *Catalog, f Fact) bool {
	return f.Record.Name == anonymous && c.isPState() && (version.compares(c.Object) || version.Grouped[c.Object])
}

// problem returns the problem that the new version introduces for a fact, or nil.
func (c *Check) problem(f Fact, s *shape) *Problem {
	p := c.New.misfit(s.next, f, c.isKey(f))
	if p != nil && f.Role < Key && !c.Keys[f.Record.Name] && c.New.misfit(s.next, f, false) == nil {
		p.Uncertain, p.Damages = true, c.Old.Format > 0
		p.Do = "the module may compare or group these records, and stored ones would not equal new ones. " +
			"Keep the struct as it was"
	}
	switch {
	case p == nil:
	case c.Pending[f]:
		return p
	case c.hidesImplementation(f, s):
		return nil
	case s.old == nil:
		p.Damages = false
		// A version that wrote such keys would have left one that fits.
		p.Uncertain = f.Role < Key || f.Field != "" || slices.ContainsFunc(s.all.named(f.Record.Name), func(o *shape) bool {
			return c.New.misfit(o.next, Fact{Record: o.record}, true) == nil
		})
		p.Do += c.hiddenStructAdvice(f)
		return p
	case c.Old.misfit(s.old, f, c.wasKey(f)) == nil,
		// A field that was removed can return with a type that does not fit its stored values.
		f.Field != "" && !s.old.has(f.Field) && s.next.has(f.Field):
		if c.Old.misfit(s.old, f, true) != nil && c.New.misfit(s.next, f, false) == nil && c.Keys[f.Record.Name] {
			p.Uncertain, p.Damages = true, c.Rebuilt[f.Record.Name]
			p.Do = "the type is now used in keys or set elements, where the records that were stored before it changed " +
				"would not match new ones. Use another type there"
		}
		// The old type of a field matters unless the field is gone. A catalog of format 0 shows an interface as any.
		was, now := s.old.typeAt(f), s.next.typeAt(f)
		oldTypeUnknown := f.Field != "" && s.next.has(f.Field) && (s.old.isUntyped() ||
			c.Old.Format == 0 && was != nil && was.Kind == value.KindNone && now != nil && now.Interface != "")
		p.Uncertain = p.Uncertain || oldTypeUnknown || s.guessed
		p.Damages = p.Damages || s.guessed && !oldTypeUnknown && c.takenInstead(s)
		return p
	}
	if f.Field != "" {
		return cmp.Or(c.resized(f, s), c.nested(f, s, s.next))
	}
	if p := cmp.Or(c.replaced(f, s), c.displaced(f, s), c.marshaled(f, s)); p != nil {
		return p
	}
	if p := c.New.misfit(s.next, f, true); p != nil && c.AnyKey != "" && !c.isKey(f) {
		p.Uncertain, p.Do = true, fmt.Sprintf("if these records become keys or set elements of %s, they will not match new "+
			"records. Give its keys another class than Object", c.AnyKey)
		return p
	}
	return nil
}

// misfit returns why one of the catalog's structs does not fit a fact. It returns nil if it fits, or if s is nil.
func (c *Catalog) misfit(s *Struct, f Fact, key bool) *Problem {
	if s == nil {
		return nil
	}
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
		p.Do = fmt.Sprintf("the stored values of the field %s would be lost. %s", f.Field, c.tagAdvice(s, f))
	case count(stored, f.Field) > max(1, count(s.keys(), f.Field)):
		p.Do = "several stored fields have the key " + f.Field + ", and only the first would be read. Keep the fields"
	case c.holds(t, f, key):
		return nil
	default:
		p.Was, p.Want = describe(f), cmp.Or(t.Interface, t.Go)
		if strings.ContainsRune(f.Path, toKey) {
			p.Was += " in a key"
		}
		p.Do = "every Go function that takes the struct would fail for the stored records. Keep the field's type"
		if t.Interface != "" && f.Inner != nil {
			p.Do = fmt.Sprintf("%s does not implement the interface, so every Go function that takes the struct would fail "+
				"for the stored records. Declare the type with the interface's methods", f.Inner.Short())
		} else if c.holds(t, f, false) {
			p.Do = orphaned(f) + ". Keep the field's type"
		}
	}
	return p
}

func count[T comparable](all []T, v T) (n int) {
	for _, e := range all {
		if e == v {
			n++
		}
	}
	return n
}

// tagAdvice explains how to keep a stored field that the struct lacks.
func (c *Catalog) tagAdvice(s *Struct, f Fact) string {
	var added []string
	for _, field := range s.Fields {
		if f.Record.Index(field.Key) < 0 && (f.Path != "" || c.holds(field.Type, f, false)) {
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

// rekeyed reports an integer field that has become a float, although its values are keys. No migration can change keys.
func (c *Check) rekeyed(f Fact, s *shape) *Problem {
	if f.Role != Value || f.Path != "" || f.Kind != value.KindLong || c.KeyFields[f.Field] == "" {
		return nil
	}
	was, t := s.old.typeAt(f), s.next.typeAt(f)
	if was == nil || t == nil || was.Kind != value.KindLong || t.Kind != value.KindDouble {
		return nil
	}
	return &Problem{
		Change: "key " + f.Record.Short() + "." + f.Field, Was: was.Go, Want: t.Go, Uncertain: true, Damages: true,
		Do: fmt.Sprintf("a source uses *%s as a key of %s, where 1.0 does not match the stored key 1. Keep the field's type",
			f.Field, c.KeyFields[f.Field]),
	}
}

// resized finds the two changes that facts do not reveal: an array's length, and the precision of a number in a key.
func (c *Check) resized(f Fact, s *shape) *Problem {
	was, t := s.old.typeAt(f), s.next.typeAt(f)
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

// nested checks the records in a field against the anonymous struct that the field has as its type. Other anonymous
// structs that fit them do not help.
func (c *Check) nested(f Fact, s *shape, next *Struct) *Problem {
	inner, was, t := s.all[f.Inner], s.old.typeAt(f), next.typeAt(f)
	if inner == nil || was == nil || was.Struct == nil || t == nil || t.Struct == nil {
		return nil
	}
	for _, g := range inner.facts {
		if p := c.New.misfit(t.Struct, g, c.isKey(f)); p != nil && c.Old.misfit(was.Struct, g, c.wasKey(f)) == nil {
			p.invisible = true // the fact about the field does not show the kinds inside it
			return p
		}
	}
	return nil
}

// replaced reports a stored type whose place in the code another type may have taken, as after a rename.
func (c *Check) replaced(f Fact, s *shape) *Problem {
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
		// If only function bodies named the type, any other such type may have replaced it.
		hidden := c.isPState() && !c.Old.Used[name] && !c.New.Used[n]
		if undeclared && (c.Old.Structs[n] == nil || hidden) && n != anonymous || unused && c.New.Used[n] && !c.Old.Used[n] {
			successors = append(successors, n)
			compatible = compatible || c.New.misfits(c.New.Structs[n][0], s) == 0
		}
	}
	exists := !unknown || !c.New.Complete && value.GoTypes(name) != nil
	switch {
	case unknown && c.Pending[f], undeclared && c.isKey(f):
	case successors == nil, compatible && exists && !c.isKey(f):
		return nil
	case !c.isKey(f):
		// Only the signatures have changed if the type still exists, or if no type is new.
		p.Uncertain = exists || !slices.ContainsFunc(successors, func(n string) bool {
			return c.Old.Structs[n] == nil || undeclared && c.New.Used[n]
		})
	}
	p.Want = "missing from the module"
	if successors != nil {
		p.Want += " (possible replacements: " + strings.Join(successors, ", ") + ")"
	}
	if p.Do = "stored records keep the name and package of their type, so another type does not match them"; c.isKey(f) {
		p.Do = orphaned(f)
	}
	p.Do += fmt.Sprintf(". Keep using the type (if only clients use it, add setup.DeclareTypes(%s{}))", short(name))
	return p
}

// migrates reports whether a migration will receive the values of a fact intact.
func (c *Check) migrates(f Fact) bool {
	return f.Role < RowKey && (c.Begins[f.Node] || c.Pending[f]) && !(c.Undoes && c.Pending[f]) &&
		slices.ContainsFunc(c.Migrations[f.Node], func(m *Migration) bool { return m.receives(f) })
}

// skipsHolder reports whether the record of a fact is nested in a stored type that no migration receives. For example,
// a function that takes Refunded does not convert the Place inside a Paid.
func (c *Check) skipsHolder(f Fact, all []Fact) bool {
	if f.Role == Value {
		return false
	}
	nested := []*value.RecordType{f.Record}
	for i := 0; i < len(nested); i++ {
		for _, holder := range all {
			receives := func(m *Migration) bool { return m.takes == nil || m.accepts(holder.Record) }
			switch {
			case holder.Node != f.Node || holder.Inner != nested[i] || holder.Role >= RowKey:
			case holder.Role == Value && !slices.ContainsFunc(c.Migrations[f.Node], receives):
				return true
			case holder.Role != Value && !slices.Contains(nested, holder.Record):
				nested = append(nested, holder.Record)
			}
		}
	}
	return false
}

// remedy completes the advice of a problem with the way to convert the data.
func (c *Check) remedy(f Fact) string {
	call := `Migrated(schema, "new id", fn)`
	switch {
	case f.Role == Partition && !strings.HasPrefix(c.Object, "*"):
		return ", or rebuild the topology's PStates in a new topology that has StartFrom: Beginning. If none of the " +
			"PStates that it keeps was placed by these records, the change has no consequence"
	case f.Role >= RowKey:
		return ", or rebuild the data, because keys cannot be migrated: delete the PState, convert the depot's records " +
			"with DepotMigration, and fill a new PState in a new topology that has StartFrom: Beginning and calls " +
			"HashPartition on the key before it writes"
	case !c.Begins[f.Node] && c.Migrations[f.Node] != nil:
		call = "a migration that has a new ID"
	case strings.HasPrefix(c.Object, "*"):
		call = `DepotMigration("new id", fn)`
	}
	param := "a *Record or a copy of the old struct (for a collection, a slice or map of them)"
	if f.Role != Value {
		param = "the enclosing value, as any or with copies of the old structs"
	}
	if c.Migrations[f.Node] != nil && c.Begins[f.Node] {
		return ", or let the migration's function take " + param + ", because its parameter cannot hold these values"
	}
	return ", or convert the records with " + call + ", where fn takes " + param
}

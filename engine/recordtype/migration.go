package recordtype

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A Migration decides which records the function of a depot or PState migration receives.
//
// A function that takes a struct receives the records of that type. If it produces another type, it also receives the
// outdated records of that type whose fields its parameter has, as in func(old AccountV1) Account. That requires the
// parameter to be a copy of the old struct, and not a record type in its own right.
type Migration struct {
	id string
	// param is nil unless the function is a Go function. takes is the named struct that param is or contains, if any.
	param, takes reflect.Type
	// produces is the struct that the function returns or the schema requires, if that is known.
	produces reflect.Type
	// rebuilds is set if the function takes or returns a struct, so that its records get their current fields.
	rebuilds bool
	// decodes is set if param is an interface with methods, which receives each record as the new version of its struct.
	decodes bool
	// mixed is set if values of any type can be stored side by side.
	mixed bool
	// original is set if takes is a record type in its own right.
	original bool
	// results describes the earlier forms of produces that the migration has converted records to.
	results []*Catalog
	// all is set if every stored record of the result type is known to be unconverted, whatever its form.
	all bool
	// skipStructs is the argument of WithStructs, or "".
	skipStructs string
	fn          func(any) (any, error)
}

// NewMigration describes the migration that runs call. fn is the type of its Go function, or nil. mixed is set for a
// depot and for the class Object. Otherwise, class is the struct that the schema requires, or nil if it has none.
func NewMigration(id string, call func(any) (any, error), fn reflect.Type, mixed bool, class reflect.Type) *Migration {
	m := &Migration{id: id, fn: call, produces: structIn(class), mixed: mixed}
	if fn != nil && fn.NumIn() == 1 && fn.NumOut() > 0 {
		m.param, m.takes, m.decodes = fn.In(0), structIn(fn.In(0)), value.InterfaceAt(fn.In(0), fn, 0) != nil
		m.rebuilds = m.takes != nil || structIn(fn.Out(0)) != nil
		if m.produces == nil {
			m.produces = structIn(fn.Out(0))
		}
	}
	return m
}

// structIn returns the named struct that t is, points to, or is a collection of. It returns nil if there is none.
func structIn(t reflect.Type) reflect.Type {
	for depth := 0; t != nil && depth < 2*maxPath; depth++ {
		switch t.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			t = t.Elem()
		case reflect.Struct:
			if t.Name() != "" && !isOpaque(t) {
				return t
			}
		}
	}
	return nil
}

// Takes returns the record name of the struct that the function takes, or "" if it takes none.
func (m *Migration) Takes() string {
	if m.takes == nil {
		return ""
	}
	return value.RecordName(m.takes)
}

// Produces is Takes for the result.
func (m *Migration) Produces() string {
	if m.produces == nil {
		return ""
	}
	return value.RecordName(m.produces)
}

// Drops reports whether the function reads a Map as a struct that has no field for one of its keys. path leads from the
// function's argument to that key, and has "" for an element of a collection.
func (m *Migration) Drops(path []string) bool {
	t := m.param
	for _, key := range path {
		for t != nil && t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		switch {
		case t == nil:
			return false
		case t.Kind() == reflect.Slice, t.Kind() == reflect.Array, t.Kind() == reflect.Map:
			t = t.Elem()
		case t.Kind() != reflect.Struct || isOpaque(t) || key == "":
			return false
		default:
			record, fields := value.Layout(t)
			if record.Index(key) < 0 {
				return true
			}
			t = fields[record.Index(key)].Type
		}
	}
	return false
}

// TakesOriginal reports whether the function's parameter was a record type of an object before the migration began.
func (m *Migration) TakesOriginal(object string, facts Facts, old, next *Catalog) bool {
	name := m.Takes()
	needsCopy := false // stored records of the result type have fields that only a copy of their old struct can read
	for f := range facts {
		if f.Record.Name == name {
			return true
		}
		needsCopy = needsCopy || m.isProduct(f.Record) && next.misfit(structOf(m.produces), f, false) != nil
	}
	usedBefore := slices.Contains(old.Cases[object], name) || m.mixed && old.refersTo(name)
	return usedBefore || slices.Contains(next.Cases[object], name) && !needsCopy
}

// ID returns the migration's ID.
func (m *Migration) ID() string { return m.id }

// Result returns the part of a catalog that describes the function's result, or nil.
func (m *Migration) Result(c *Catalog) *Catalog {
	if c.Structs[m.Produces()] == nil {
		return nil
	}
	out := &Catalog{Format: 1, Structs: map[string][]*Struct{}, Interfaces: c.Interfaces}
	for name := range c.WithFields(map[string]bool{m.Produces(): true}) {
		out.Structs[name] = c.Structs[name]
	}
	return out
}

// With returns a migration whose function does not receive the records that have the form of an earlier Result. If
// original is set, the parameter is a record type in its own right, and receives no record of the result type at all.
func (m *Migration) With(original bool, results []*Catalog) *Migration {
	out := *m
	out.original, out.results = original, results
	return &out
}

// ForStored returns the migration for the rows that are recorded as unconverted. before is the Result for the version
// that stored them, or nil. If the parameter is a copy of that struct, it also receives records that look converted.
//
// A depot also converts new records, which only their form can classify, so its result must differ from the parameter.
func (m *Migration) ForStored(before *Catalog, depot bool) *Migration {
	if before == nil || m.takes == nil || m.original {
		return m
	}
	now := NewCatalog([]reflect.Type{m.takes, m.produces}, nil)
	param := now.layout(&Type{Kind: value.KindRecord, Go: m.Takes()}, 0)
	result := &Type{Kind: value.KindRecord, Go: m.Produces()}
	out := *m
	out.all = before.layout(result, 0) == param && (!depot || now.layout(result, 0) != param)
	return &out
}

// layout prints the keys and kinds of a type, without the names of its structs.
func (c *Catalog) layout(t *Type, depth int) string {
	if t == nil || depth > maxPath {
		return ""
	}
	structs := c.Structs[t.Go]
	if t.Struct != nil {
		structs = []*Struct{t.Struct}
	}
	fields := map[string]string{}
	for _, s := range structs {
		for _, f := range s.Fields {
			fields[f.Key] += c.layout(f.Type, depth+1)
		}
	}
	return fmt.Sprint(t.Kind, fields, c.layout(t.Key, depth+1), c.layout(t.Elem, depth+1))
}

// describes reports whether a record has exactly the fields and kinds of the catalog's structs.
func (c *Catalog) describes(r *value.Record) bool {
	var t Tracker
	t.Note(0, Value, r)
	return !slices.ContainsFunc(t.unsaved, func(f Fact) bool {
		structs := c.Structs[f.Record.Name]
		exact := f.Field == "" || f.Kind != value.KindNil // a slice or a map can be nil
		return structs != nil && !slices.ContainsFunc(structs, func(s *Struct) bool { return c.misfit(s, f, exact) == nil })
	})
}

func (m *Migration) isProduct(r *value.RecordType) bool { return r.Name == m.Produces() }

// accepts reports whether a function that takes a struct is meant for records of a type.
func (m *Migration) accepts(r *value.RecordType) bool {
	switch {
	case r.Name == m.Takes():
		return true
	case m.isProduct(r):
		return !m.original && structOf(m.takes).hasAll(r)
	}
	return !m.mixed // the record cannot stay, so the conversion is intended
}

// isCurrent reports whether r already has the form that the function produces from another type.
func (m *Migration) isCurrent(r *value.Record) bool {
	if t := value.TypeOf(r); m.all || !m.isProduct(t) || t.Name == m.Takes() {
		return false
	}
	if slices.ContainsFunc(m.results, func(c *Catalog) bool { return c.describes(r) }) {
		return true
	}
	g, err := value.ToType(r, m.produces)
	if err != nil {
		return false
	}
	back, err := value.From(g.Interface())
	return err == nil && value.Equal(back, r)
}

// selection is the result of matching a value against the function's parameter.
type selection struct {
	wanted  bool
	foreign any // a value that the function is not meant for
	err     error
}

func (m *Migration) match(v any, t reflect.Type, s *selection) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	elems, entries := value.Parts(v)
	r, isRecord := v.(*value.Record)
	switch kind := value.KindOf(v); {
	case v == nil:
	case t != m.takes && (isRecord || kind < value.KindList):
		s.foreign = v
	case t != m.takes:
		for _, e := range elems {
			m.match(e, t.Elem(), s)
		}
		for _, e := range entries {
			if kind == value.KindSet {
				e.V = e.K
			}
			m.match(e.V, t.Elem(), s)
		}
	case isRecord && m.accepts(value.TypeOf(r)) && !m.isCurrent(r):
		s.wanted = true
	case kind == value.KindMap:
		s.wanted = true
		for _, e := range entries {
			if key, _ := e.K.(string); m.mixed && !structOf(t).has(key) {
				s.err = fmt.Errorf("converting a Map to %s would lose its key %s: add the field to the struct, or let the "+
					"function take any", t, value.Brief(e.K))
			}
		}
	default:
		s.foreign = v
	}
}

// Apply calls the function with the values that it is meant for, and returns other values unchanged.
func (m *Migration) Apply(v any) (any, error) {
	if m.TakesMap() {
		return m.applyToMaps(v)
	}
	var s selection
	if m.takes != nil {
		m.match(v, m.param, &s)
	}
	switch {
	case s.err != nil:
		return nil, s.err
	case s.foreign != nil && s.wanted:
		return nil, fmt.Errorf("the function takes %s, but the collection also contains %s: let the function take "+
			"elements of type any", m.param, value.Describe(s.foreign))
	case s.foreign != nil:
		return v, nil
	}
	return m.fn(v)
}

// receives reports whether the values of a fact reach the function intact.
func (m *Migration) receives(f Fact) bool {
	if m.takes == nil {
		return !m.decodes || f.Field == ""
	}
	params := NewCatalog([]reflect.Type{m.param}, nil)
	candidates := params.Structs[f.Record.Name]
	if f.Role == Value {
		if candidates = nil; m.accepts(f.Record) {
			candidates = []*Struct{structOf(m.takes)}
		}
	} else if candidates == nil {
		candidates = slices.Concat(slices.Collect(maps.Values(params.Structs))...)
	}
	return slices.ContainsFunc(candidates, func(s *Struct) bool {
		if f.Field == "" { // a type that keeps its name has a problem for each lost field
			return params.Structs[f.Record.Name] != nil || s.hasAll(f.Record)
		}
		if t := s.typeAt(f); t != nil && f.Inner != nil && params.Structs[t.Go] != nil {
			return params.Structs[t.Go][0].hasAll(f.Inner)
		}
		return params.misfit(s, f, false) == nil
	})
}

// misdirected reports a function that would convert records that it is not meant for, or that would convert nothing.
func (m *Migration) misdirected(old *Catalog, resumed bool, node int, facts []Fact) *Problem {
	if m.takes == nil {
		return nil
	}
	takes := m.Takes()
	var own, products, outdated, unreadable bool
	var skipped, forced []string
	var current string  // a stored form that the parameter can hold, but that counts as converted
	var namesake string // a stored type that the module lacks, and that differs from the parameter only in its package
	results := NewCatalog([]reflect.Type{m.produces}, nil)
	for _, f := range facts {
		if structs := results.Structs[f.Record.Name]; f.Node == node && structs != nil {
			misfits := func(exact bool) bool {
				return !slices.ContainsFunc(structs, func(s *Struct) bool { return results.misfit(s, f, exact) == nil })
			}
			outdated, unreadable = outdated || misfits(true), unreadable || misfits(false)
		}
		switch r := f.Record; {
		case f.Node != node || f.Role != Value || f.Field != "":
		case !m.accepts(r):
			skipped = append(skipped, signature(r.Name, r.Fields))
			if short(r.Name) == short(takes) && old.Structs[r.Name] == nil {
				namesake = r.Name
			}
		case r.Name == takes:
			own = true
		case m.isProduct(r):
			products = true
			if !slices.ContainsFunc(facts, func(g Fact) bool { return g.Node == node && m.outdates(results, g, r) }) {
				current = signature(r.Name, r.Fields)
			}
		default:
			forced = append(forced, signature(r.Name, r.Fields))
		}
	}
	converts := own || forced != nil || products && outdated || resumed && old.Structs[takes] != nil
	p := &Problem{Change: "migration " + m.id, Want: "read as " + signature(takes, structOf(m.takes).keys())}
	switch {
	case (own || products) && forced != nil && !resumed:
		p.Was = "also " + strings.Join(forced, ", ")
		p.Do = "the schema does not accept these records, so they would be converted too. Let the function take a *Record"
	case m.mixed && products && outdated && !unreadable && !resumed && old.Structs[takes] != nil && !old.Used[takes]:
		p.Uncertain = true
		p.Was = "an earlier form of " + short(m.Produces())
		p.Do = fmt.Sprintf("the previous version declares %s too, so it is not known whether the function is meant for "+
			"these records. Let the function take a *Record", short(takes))
	case m.all && products:
		return nil
	case current != "" && !resumed && (outdated || old.Used[takes]):
		p.Was, p.Uncertain = "also "+current, true
		p.Do = "these records have the fields and kinds of the function's result, so they would not be converted. If they " +
			"must be, rename the field whose meaning changes"
	case !converts && products && !old.Used[takes]:
		p.Was = signature(m.Produces(), structOf(m.produces).keys())
		p.Do = "old and new records have the same fields and kinds, so they cannot be told apart, and nothing would be " +
			"converted. Rename the field whose meaning changes"
	case !converts && skipped != nil && old.Structs[takes] == nil:
		p.Was = strings.Join(skipped, ", ")
		p.Do = "no stored value has that type, so nothing would be converted. The function must take the outermost stored " +
			"struct, or a *Record. A copy of the struct works if it has all stored fields and the result is that struct"
	case namesake != "" && !resumed && old.Structs[takes] != nil:
		p.Was, p.Want, p.Uncertain = namesake, "read as "+takes, true
		p.Do = "these records name another package than the function's parameter, so they would not be converted. If " +
			"they must be, let the function take a *Record"
	default:
		return nil
	}
	return p
}

// outdates reports whether a fact may distinguish the records of a form from the function's results.
func (m *Migration) outdates(results *Catalog, f Fact, form *value.RecordType) bool {
	structs := results.Structs[f.Record.Name]
	return (f.Record == form || !m.isProduct(f.Record)) && structs != nil && results.misfit(structs[0], f, true) != nil
}

// Guard returns a function that fails if a result of fn still has one of the pending facts. An update is accepted on
// the assumption that its migration converts these records.
func Guard(pending Facts, fn func(any) (any, error)) func(any) (any, error) {
	outdated := Facts{}
	for f := range pending {
		f.Node, f.Role = 0, Value
		outdated.Add(f)
	}
	// A tracker reports each fact once, so it is reused only while it has seen no outdated one.
	trackers := sync.Pool{New: func() any { return new(Tracker) }}
	return func(v any) (any, error) {
		out, err := fn(v)
		if err != nil {
			return out, err
		}
		t := trackers.Get().(*Tracker)
		t.Note(0, Value, out)
		t.Drain(func(f Fact) {
			if f.Role = Value; outdated[f] && err == nil {
				err = fmt.Errorf("the function did not convert a stored %s, which does not match the module's types: "+
					"convert it, and update the module with the same migration ID", signature(f.Record.Name, f.Record.Fields))
			}
		})
		if err == nil {
			trackers.Put(t)
		}
		return out, err
	}
}

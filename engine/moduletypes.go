package engine

import (
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// moduleTypes describes how a module's definition uses Go types.
type moduleTypes struct {
	// catalog describes the types that the definition refers to, and those that its program declares.
	catalog *recordtype.Catalog
	// current omits the types that only migrations refer to, and those that are merely declared.
	current []reflect.Type
	// keyVars lists the variables that the sources of each depot use as keys of PStates.
	keyVars map[string][]keyVar
}

// A keyVar is a variable in a Key navigator. name has no leading *, so it is also the field that Keys binds it to.
type keyVar struct{ name, pstate string }

func (m *Module) types() moduleTypes {
	f := typeFinder{
		moduleTypes: moduleTypes{keyVars: map[string][]keyVar{}},
		cases:       map[string][]string{}, classes: map[string][]recordtype.Ref{}, seen: map[any]bool{},
	}
	f.walkModule(m)
	c := recordtype.NewCatalog(f.all, m.ProgramTypes)
	// A constant is already a record. Its type is the newest one that has the same name and fields.
	f.constants.Drain(func(fact recordtype.Fact) {
		if fact.Field != "" || c.Used[fact.Record.Name] {
			return
		}
		for _, t := range slices.Concat(m.ProgramTypes, value.GoTypes(fact.Record.Name)) {
			if t.Kind() == reflect.Struct && t.Name() != "" && value.RecordName(t) == fact.Record.Name {
				if r, _ := value.Layout(t); r == fact.Record {
					f.all, f.current = append(f.all, t), append(f.current, t)
					c = recordtype.NewCatalog(f.all, m.ProgramTypes)
					return
				}
			}
		}
	})
	for _, b := range f.bodies {
		for _, object := range b.Objects {
			b.Refs = append(b.Refs, f.classes[object]...)
		}
		if b.Refs != nil || b.Compares || len(b.Objects) > 1 {
			c.Bodies = append(c.Bodies, b)
		}
	}
	c.Cases, c.Grouped, f.catalog = f.cases, map[string]bool{}, c
	for _, b := range f.grouping {
		for _, object := range b.Objects {
			c.Grouped[object] = true
		}
	}
	return f.moduleTypes
}

// typeFinder walks the exported fields of a module's syntax tree. It uses reflection, so that it cannot miss a kind of
// statement, navigator or aggregator.
type typeFinder struct {
	moduleTypes
	all       []reflect.Type
	constants recordtype.Tracker
	cases     map[string][]string
	classes   map[string][]recordtype.Ref // by PState
	bodies    []*recordtype.Body
	grouping  []*recordtype.Body

	// The position of the walk. body is nil in the declaration of a PState, and source is nil outside of sources.
	body        *recordtype.Body
	source      *Source
	pstate      string
	inMigration bool
	seen        map[any]bool
}

func (f *typeFinder) walkModule(m *Module) {
	inBody := func(name string, syntax any, objects ...string) {
		f.body = &recordtype.Body{Name: name, Objects: objects}
		f.bodies = append(f.bodies, f.body)
		clear(f.seen) // bodies can share an operation
		f.walk(reflect.ValueOf(syntax))
		f.body = nil
	}
	inBody("DeclareTypes", m.Types)
	for _, d := range m.Depots {
		inBody("depot "+d.Name, d, d.Name)
	}
	for _, t := range slices.Concat(m.Streams, m.Microbatches) {
		for _, p := range t.PStates {
			f.pstate = p.Name
			clear(f.seen)
			f.walk(reflect.ValueOf(p))
		}
		f.pstate = ""
		for i := range t.Sources {
			f.source = &t.Sources[i]
			inBody("topology "+t.Name+" source "+f.source.Depot+" "+f.source.ID, f.source, f.source.Depot)
		}
		f.source = nil
	}
	for _, q := range m.Queries {
		inBody("query "+q.Name, q)
	}
}

func (f *typeFinder) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		f.walk(v.Elem())
	case reflect.String:
		if v.Type() == reflect.TypeFor[dataflow.Var]() { // an argument of an operation
			f.uses(v.String())
		}
	case reflect.Slice:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			f.walk(v.Index(i))
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[path.Nav]() {
			f.navigates(v.Interface().(path.Nav))
		}
		for _, i := range dataflow.SyntaxFields(v.Type()) {
			f.walk(v.Field(i))
		}
	case reflect.Pointer:
		if !v.IsNil() && f.visit(v.Interface()) {
			f.walk(v.Elem())
		}
	}
}

// visit handles a pointer in the tree, and reports whether its target must still be walked.
func (f *typeFinder) visit(p any) bool {
	switch p := p.(type) {
	case reflect.Type:
		f.found(p)
		return false
	case interface{ Func() any }:
		f.found(reflect.TypeOf(p.Func()))
		return false
	}
	if f.seen[p] {
		return false
	}
	f.seen[p] = true
	if f.body != nil && groups(p) {
		f.grouping = append(f.grouping, f.body)
	}
	switch p := p.(type) {
	case *value.Record, *value.List, *value.Set, *value.Map:
		f.constants.Note(0, recordtype.Value, p)
		if r, ok := p.(*value.Record); ok && f.body != nil {
			f.refer(recordtype.RefTo(value.TypeOf(r), recordtype.Makes))
		}
	case *depot.Migration, *pstate.Migration:
		f.inMigration = true
		f.walk(reflect.ValueOf(p).Elem())
		f.inMigration = false
		return false
	case *dataflow.SubSource:
		for _, c := range p.Cases {
			if f.source != nil && !slices.Contains(f.cases[f.source.Depot], c.Type) {
				f.cases[f.source.Depot] = append(f.cases[f.source.Depot], c.Type)
			}
		}
	case *dataflow.Call:
		defer func(outer string) { f.pstate = outer }(f.pstate)
		f.call(p)
		f.walk(reflect.ValueOf(p).Elem())
		return false
	}
	return true
}

// groups reports whether a part of the syntax tree merges equal values.
func groups(syntax any) bool {
	switch s := syntax.(type) {
	case *dataflow.GroupBy:
		return true
	case *agg.Agg:
		return s.Grows && s.Name != "aggs.VecAgg"
	case *dataflow.Call:
		builtin, ok := s.Op.(dataflow.Builtin)
		_, compound := s.Op.(dataflow.CompoundOp)
		return compound || ok && builtin.Name == "ToSet"
	}
	return false
}

// call notes what a call accesses or compares.
func (f *typeFinder) call(c *dataflow.Call) {
	accessed := ""
	switch op := c.Op.(type) {
	case dataflow.SelectOp:
		accessed = op.PState
	case dataflow.TransformOp:
		accessed = op.PState
	case dataflow.Builtin:
		if slices.Contains([]string{"Eq", "NotEq", "Contains", "IndexOf", "Distinct", "Frequencies"}, op.Name) {
			f.compares(c.Args)
		}
	}
	if f.uses(accessed) {
		f.pstate = accessed
	}
}

// navigates notes what a navigator compares or uses as a key.
func (f *typeFinder) navigates(nav path.Nav) {
	switch {
	case nav.Name == "PredEq":
		f.compares(nav.Args)
	case nav.Name == "Key" && f.source != nil:
		for _, arg := range nav.Args {
			if v, ok := arg.(dataflow.Var); ok {
				key := keyVar{strings.TrimPrefix(string(v), "*"), f.pstate}
				f.keyVars[f.source.Depot] = append(f.keyVars[f.source.Depot], key)
			}
		}
	}
}

// uses notes that the current body uses a variable, and reports whether that is a PState.
func (f *typeFinder) uses(name string) bool {
	if !strings.HasPrefix(name, "$$") || f.body == nil {
		return false
	}
	if !slices.Contains(f.body.Objects, name) {
		f.body.Objects = append(f.body.Objects, name)
	}
	return true
}

// compares notes a test for equality, unless an operand is a constant that cannot hold a record.
func (f *typeFinder) compares(operands []any) {
	if f.body != nil && !slices.ContainsFunc(operands, func(v any) bool {
		if c, ok := v.(dataflow.Const); ok {
			v = c.V
		}
		return value.KindOf(v) < value.KindList
	}) {
		f.body.Compares = true
	}
}

func (f *typeFinder) found(t reflect.Type) {
	f.all = append(f.all, t)
	if !f.inMigration {
		f.current = append(f.current, t)
		for _, r := range recordtype.Refs(t) {
			f.refer(r)
		}
	}
}

func (f *typeFinder) refer(r recordtype.Ref) {
	r.PState = f.pstate
	if f.body != nil {
		f.body.Refs = append(f.body.Refs, r)
	} else {
		r.Usage = recordtype.Requires
		f.classes[f.pstate] = append(f.classes[f.pstate], r)
	}
}

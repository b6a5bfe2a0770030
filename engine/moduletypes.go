package engine

import (
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// catalog describes the Go types that the module's definition refers to, and those that its program declares.
func (m *Module) catalog() *recordtype.Catalog {
	f := typeFinder{types: slices.Clone(m.Types), cases: map[string][]string{}, seen: map[any]bool{}}
	for _, part := range []any{m.Depots, m.Streams, m.Microbatches, m.Queries} {
		f.walk(reflect.ValueOf(part))
	}
	c := recordtype.NewCatalog(f.types, m.ProgramTypes)
	// A constant is already a record. Its type is the newest one that has the same name and fields.
	f.constants.Drain(func(fact recordtype.Fact) {
		if fact.Field != "" || c.Used[fact.Record.Name] {
			return
		}
		for _, t := range slices.Concat(m.ProgramTypes, value.GoTypes(fact.Record.Name)) {
			if t.Kind() == reflect.Struct && t.String() == fact.Record.Name {
				if r, _ := value.Layout(t); r == fact.Record {
					f.types = append(f.types, t)
					c = recordtype.NewCatalog(f.types, m.ProgramTypes)
					return
				}
			}
		}
	})
	c.Cases = f.cases
	return c
}

// typeFinder walks the exported fields of a module's syntax tree. It uses reflection, so that it cannot miss a kind of
// statement, navigator or aggregator.
type typeFinder struct {
	types     []reflect.Type
	constants recordtype.Tracker
	cases     map[string][]string
	depot     string // of the source that is being walked
	seen      map[any]bool
}

func (f *typeFinder) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		f.walk(v.Elem())
	case reflect.Slice:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			f.walk(v.Index(i))
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[Source]() {
			f.depot = v.Interface().(Source).Depot
			clear(f.seen) // sources can share an operation that has branches
			defer func() { f.depot = "" }()
		}
		for _, i := range syntaxFields(v.Type()) {
			f.walk(v.Field(i))
		}
	case reflect.Pointer:
		if !v.IsNil() && f.visit(v.Interface()) {
			f.walk(v.Elem())
		}
	}
}

// visit handles a pointer in the tree, and reports whether its target must be walked.
func (f *typeFinder) visit(p any) bool {
	if f.seen[p] {
		return false
	}
	f.seen[p] = true
	switch p := p.(type) {
	case reflect.Type:
		f.types = append(f.types, p)
	case interface{ Func() any }:
		f.types = append(f.types, reflect.TypeOf(p.Func()))
	case *value.Record, *value.List, *value.Set, *value.Map:
		f.constants.Note(0, recordtype.Value, p)
	case *dataflow.SubSource:
		for _, c := range p.Cases {
			if f.depot != "" && !slices.Contains(f.cases[f.depot], c.Type) {
				f.cases[f.depot] = append(f.cases[f.depot], c.Type)
			}
		}
	}
	return true
}

var syntaxFieldCache sync.Map // reflect.Type → []int

// syntaxFields returns the exported fields of one of the engine's structs, and nothing for any other struct.
func syntaxFields(t reflect.Type) (fields []int) {
	if cached, ok := syntaxFieldCache.Load(t); ok {
		return cached.([]int)
	}
	for i := range t.NumField() {
		if t.Field(i).IsExported() && strings.HasPrefix(t.PkgPath(), reflect.TypeFor[Module]().PkgPath()) {
			fields = append(fields, i)
		}
	}
	syntaxFieldCache.Store(t, fields)
	return fields
}

package dataflow

import (
	"reflect"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/op"
)

// enginePackages is the prefix of the import paths of the types that make up a syntax tree.
var enginePackages = strings.TrimSuffix(reflect.TypeFor[op.Op]().PkgPath(), "/op")

// Inspect calls visit for the statements, operations and names in a piece of syntax, including those in paths and in
// the functions that it refers to. It uses reflection, so that it cannot miss a kind of navigator or aggregator.
func Inspect(syntax any, visit func(part any)) {
	seen := map[any]bool{}
	var walk func(v reflect.Value)
	walk = func(v reflect.Value) {
		switch v.Kind() {
		case reflect.String:
			visit(v.Interface())
		case reflect.Interface:
			walk(v.Elem())
		case reflect.Slice:
			for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
				walk(v.Index(i))
			}
		case reflect.Pointer:
			if !v.IsNil() && !seen[v.Interface()] {
				seen[v.Interface()] = true
				walk(v.Elem())
			}
		case reflect.Struct:
			t := syntaxTypeOf(v.Type())
			if v.CanAddr() && t.byPointer {
				visit(v.Addr().Interface())
			} else if t.isCallee {
				visit(v.Interface())
			}
			for _, i := range t.fields {
				walk(v.Field(i))
			}
		}
	}
	walk(reflect.ValueOf(syntax))
}

// A syntaxType describes a struct type. It is empty unless the type belongs to the engine.
type syntaxType struct {
	byPointer bool // set if a pointer to the struct is the statement or operation
	isCallee  bool
	fields    []int // the exported ones
}

// syntaxTypes caches syntaxTypeOf.
var syntaxTypes = struct {
	sync.Mutex
	of map[reflect.Type]syntaxType
}{of: map[reflect.Type]syntaxType{}}

// SyntaxFields returns the exported fields of one of the engine's structs, and nothing for any other struct.
func SyntaxFields(t reflect.Type) []int { return syntaxTypeOf(t).fields }

func syntaxTypeOf(t reflect.Type) syntaxType {
	syntaxTypes.Lock()
	defer syntaxTypes.Unlock()
	s, ok := syntaxTypes.of[t]
	if ok || !strings.HasPrefix(t.PkgPath(), enginePackages) {
		return s
	}
	pointer, callee := reflect.PointerTo(t), reflect.TypeFor[Callee]()
	s.isCallee = t.Implements(callee)
	s.byPointer = pointer.Implements(reflect.TypeFor[Stmt]()) || !s.isCallee && pointer.Implements(callee)
	for i := range t.NumField() {
		if t.Field(i).IsExported() {
			s.fields = append(s.fields, i)
		}
	}
	syntaxTypes.of[t] = s
	return s
}

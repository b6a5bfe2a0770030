package dataflow

import (
	"reflect"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/op"
)

// enginePackages is the prefix of the import paths of the types that make up a syntax tree.
var enginePackages = strings.TrimSuffix(reflect.TypeFor[op.Op]().PkgPath(), "op")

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
			if !strings.HasPrefix(v.Type().PkgPath(), enginePackages) {
				return
			}
			if v.CanAddr() && v.Addr().Type().Implements(reflect.TypeFor[Stmt]()) {
				visit(v.Addr().Interface())
			} else if v.Type().Implements(reflect.TypeFor[Callee]()) {
				visit(v.Interface())
			}
			for i := range v.NumField() {
				if v.Type().Field(i).IsExported() {
					walk(v.Field(i))
				}
			}
		}
	}
	walk(reflect.ValueOf(syntax))
}

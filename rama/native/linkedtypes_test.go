package native

import (
	"reflect"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

type (
	hidden         struct{ N int }
	generic[T any] struct{ V T }
)

func TestLinkedTypes(t *testing.T) {
	type local struct{ N int }
	Package{Constants: map[string]any{
		"import paths": []string{reflect.TypeFor[hidden]().PkgPath()}, "anonymous structs": []string{"Cents Fee"},
	}}.registerLinkedTypes()
	for _, v := range []any{hidden{}, generic[int]{}, local{}, struct{ Cents, Fee int }{}} {
		if !slices.Contains(value.ProgramTypes(), reflect.TypeOf(v)) {
			t.Errorf("%T is not registered", v)
		}
	}
	if all := value.ProgramTypes(); slices.Contains(all, reflect.TypeFor[testing.T]()) {
		t.Errorf("a type of another package is registered: %v", all)
	}
}

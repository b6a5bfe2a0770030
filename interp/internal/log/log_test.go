package log

import (
	"log"
	"reflect"
	"testing"
)

// TestMethods checks that Logger has the same methods as log.Logger, because programs are type-checked against the
// standard log package.
func TestMethods(t *testing.T) {
	ours, theirs := reflect.TypeFor[*Logger](), reflect.TypeFor[*log.Logger]()
	if ours.NumMethod() != theirs.NumMethod() {
		t.Errorf("%d methods instead of %d", ours.NumMethod(), theirs.NumMethod())
	}
	for i := range theirs.NumMethod() {
		want := theirs.Method(i)
		got, ok := ours.MethodByName(want.Name)
		if !ok || got.Type.String() != want.Type.String() {
			t.Errorf("%s is %v, and should be %v", want.Name, got.Type, want.Type)
		}
	}
}

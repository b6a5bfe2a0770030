package value

import (
	"reflect"
	"testing"
)

type (
	box[T any] struct{ V T }
	boxed      struct{ N int }
)

func TestAdoptNames(t *testing.T) {
	defer adoptedNames.Store(nil)
	typ := reflect.TypeFor[box[[]boxed]]()
	for stored, adopted := range map[string]bool{
		"value.box[[]value.boxed]":                   true,
		"value.box[value.boxed]":                     false,
		"value.box[[]other.boxed]":                   false,
		"value.box[[]example.org/other/value.boxed]": false,
	} {
		AdoptNames([]string{stored})
		if got := RecordName(typ); (got == stored) != adopted || !adopted && got != typ.String() {
			t.Errorf("with the stored name %s, the name is %s", stored, got)
		}
	}
}

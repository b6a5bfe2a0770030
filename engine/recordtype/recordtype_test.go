package recordtype

import (
	"maps"
	"reflect"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func factsOf(t *testing.T, role Role, v any) Facts {
	converted, err := value.From(v)
	if err != nil {
		t.Fatal(err)
	}
	var tracker Tracker
	facts := Facts{}
	tracker.Note(3, role, converted)
	tracker.Drain(facts.Add)
	if n := testing.AllocsPerRun(10, func() { tracker.Note(3, role, converted) }); n != 0 || tracker.unsaved != nil {
		t.Errorf("noting %v again made %v allocations and the facts %v", v, n, tracker.unsaved)
	}
	decoded := Inventory{}
	if err := decoded.Merge(Inventory{"*d": facts}.Encode()); err != nil || !maps.Equal(decoded["*d"], facts) {
		t.Errorf("the facts of %v changed when they were encoded: %v", v, err)
	}
	return facts
}

func field[T any](v T) any { return struct{ F T }{v} }

func TestRetypedField(t *testing.T) {
	type A struct{ N int }
	type B struct{ N int }
	for _, tc := range []struct {
		stored, next   any
		asValue, asKey bool // whether the change is accepted
	}{
		{field(int32(5)), field(int64(0)), true, true},
		{field(127), field(int8(0)), true, true},
		{field(-128), field(int8(0)), true, true},
		{field(128), field(int8(0)), false, false},
		{field(-1), field(uint(0)), false, false},
		{field(5), field(0.0), true, false},
		{field(1<<53 + 1), field(0.0), false, false},
		{field(0.1), field(float32(0)), false, false},
		{field(float32(0.1)), field(0.0), true, false},
		{field(1.0), field(0), false, false},
		{field(5), field(new(int)), true, true},
		{field[*int](nil), field(0), false, false},
		{field(5), field[any](nil), true, true},
		{field[any]("a"), field(""), true, true},
		{field("a"), field([]byte{}), false, false},
		{field([]int{1}), field([]string{}), false, false},
		{field([]int{}), field([]string{}), true, true},
		{field([2]int{}), field([3]int{}), false, false},
		{field([2]int{}), field([]int{}), true, true},
		{field(value.SetLit{1}), field([]int{}), true, false},
		{field(map[int][]int{1: {300}}), field(map[int][]int8{}), false, false},
		{field(map[int]int{1: 1}), field(map[string]int{}), false, false},
		{field(A{}), field(&A{}), true, true},
		{field([]A{{}}), field([]B{}), false, false},
	} {
		catalog := func(v any) *Catalog { return NewCatalog([]reflect.Type{reflect.TypeOf(v)}, nil) }
		check := Check{Object: "$$p", Old: catalog(tc.stored), New: catalog(tc.next)}
		for role, want := range map[Role]bool{Value: tc.asValue, RowKey: tc.asKey} {
			if r := check.Run(factsOf(t, role, tc.stored)); (r.Refused == nil) != want {
				t.Errorf("%#v to %T in role %d: refusals %v", tc.stored, tc.next, role, r.Refused)
			}
		}
	}
}

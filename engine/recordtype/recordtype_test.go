package recordtype

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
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

// Random edits of an anonymous struct, beside an unrelated one, are either reported or keep every stored field.
func TestEditHistories(t *testing.T) {
	examples := []any{int8(5), int64(300), 0.5, "text", []int{1}, struct{ N int }{1}, struct{ N string }{"n"}}
	accepted := 0
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		edit := func(fields []reflect.StructField) []reflect.StructField {
			f := reflect.StructField{Name: string(rune('A' + random.IntN(4)))}
			f.Type = reflect.TypeOf(examples[random.IntN(len(examples))])
			out := slices.DeleteFunc(slices.Clone(fields), func(g reflect.StructField) bool { return g.Name == f.Name })
			if i := random.IntN(len(out) + 1); i < len(out) && random.IntN(3) == 0 {
				out[i].Name = f.Name
				return out
			}
			return slices.Insert(out, random.IntN(len(out)+1), f)
		}
		describe := func(fields, unrelated []reflect.StructField) *Catalog {
			typ := reflect.StructOf(fields)
			c := NewCatalog([]reflect.Type{typ}, []reflect.Type{reflect.StructOf(unrelated)})
			ref := Refs(reflect.FuncOf([]reflect.Type{typ}, nil, false))[0]
			ref.PState = "$$p"
			c.Bodies = []*Body{{Name: "source", Objects: []string{"$$p"}, Refs: []Ref{ref}}}
			return c
		}
		fields, unrelated, facts := edit(nil), edit(nil), Facts{}
		var stored []any
		for range 5 {
			g := reflect.New(reflect.StructOf(fields)).Elem()
			for i, f := range fields {
				g.Field(i).Set(reflect.ValueOf(examples[slices.IndexFunc(examples, func(e any) bool {
					return reflect.TypeOf(e) == f.Type
				})]))
			}
			v, _ := value.From(g.Interface())
			var tracker Tracker
			tracker.Note(0, Value, v)
			tracker.Drain(facts.Add)
			stored = append(stored, v)
			next, other := edit(fields), [][]reflect.StructField{unrelated, edit(unrelated), fields}[random.IntN(3)]
			check := Check{Object: "$$p", Old: describe(fields, unrelated), New: describe(next, other)}
			if r := check.Run(facts); r.Refused != nil || r.Doubtful != nil {
				continue
			}
			accepted++
			for _, v := range stored {
				_, err := value.ToType(v, reflect.StructOf(next))
				if err != nil || !structOf(reflect.StructOf(next)).hasAll(value.TypeOf(v.(*value.Record))) {
					t.Fatalf("seed %d: %v became %v beside %v and %v, which loses %v (%v)", seed, reflect.StructOf(fields),
						reflect.StructOf(next), reflect.StructOf(unrelated), reflect.StructOf(other), v, err)
				}
			}
			fields, unrelated = next, other
		}
	}
	if accepted < 200 {
		t.Errorf("only %d edits were accepted", accepted)
	}
}

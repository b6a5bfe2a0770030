package invariant

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestLeadingKeysEndAtAField(t *testing.T) {
	type row struct{ Counts []int }
	err := Diff(map[string][]row{"a]": {{}, {[]int{1}}}}, map[string][]row{"a]": {{}, {[]int{2}}}})
	if keys := err.(*difference).LeadingKeys(); !slices.Equal(keys, []any{"a]", 1}) {
		t.Errorf("%v has the keys %v", err, keys)
	}
}

func TestDiff(t *testing.T) {
	type counts = map[string]int
	type row struct{ tags []string }
	for _, test := range []struct {
		got, want any
		text      string
	}{
		{counts{"a": 0}, counts(nil), "<nil>"},
		{counts{"c": 1, "b": 2}, counts{"a": 0, "c": 3}, `["b"] is 2 instead of 0`},
		{map[int]counts{1: {"a": 0}}, map[int]counts{2: {"b": 1}}, `[2]["b"] is 0 instead of 1`},
		{map[any]any{"a": int64(1)}, map[any]any{"a": 1}, `["a"] is 1 (int64) instead of 1 (int)`},
		{map[int]*row{1: {}}, map[int]*row{1: {[]string{}}, 2: nil}, "<nil>"},
		{row{[]string{"x"}}, row{[]string{"y"}}, `.tags[0] is "x" instead of "y"`},
		{[]int{2, 1}, []int{1, 2}, "the value is [2 1] instead of [1 2], which is only another order (read a set as a " +
			"map[T]bool)"},
		{[]string{""}, []string{}, `the value is [""] instead of []`},
		{[]any{1}, []any{int64(1)}, "[0] is 1 (int) instead of 1 (int64)"},
		{[2]byte{1, 2}, [2]byte{1, 3}, "the value is [1 2] instead of [1 3]"}, // as a UUID is
		{math.NaN(), math.NaN(), "<nil>"},
		{time.Unix(5, 0).UTC(), time.Unix(5, 0).In(time.FixedZone("", 3600)), "<nil>"},
		{[]int{1}, []int{1, 2}, "the value is [1] instead of [1 2]"},
	} {
		if got := fmt.Sprint(Diff(test.got, test.want)); got != test.text {
			t.Errorf("Diff(%v, %v) = %s, want %s", test.got, test.want, got, test.text)
		}
	}
}

// A maker returns a random value of one type. It adds the leaves that are not zero to a model, by their paths.
type maker func(path string, model map[string]string) reflect.Value

func randomType(r *rand.Rand, depth int) (reflect.Type, maker) {
	if depth == 0 {
		leaves := [][]any{{0, 1, 2}, {"", "a"}, {false, true}, {map[int]struct{}{}, map[int]struct{}{1: {}}, map[int]struct{}{2: {}}}}[r.IntN(4)]
		return reflect.TypeOf(leaves[0]), func(path string, model map[string]string) reflect.Value {
			i := r.IntN(len(leaves))
			if _, isSet := leaves[i].(map[int]struct{}); isSet && i > 0 {
				model[fmt.Sprintf("%s[%d]", path, i)] = "present"
			} else if i > 0 {
				model[path] = fmt.Sprintf("%#v", leaves[i])
			}
			return reflect.ValueOf(leaves[i])
		}
	}
	elem, inner := randomType(r, depth-1)
	t := []reflect.Type{
		reflect.MapOf(reflect.TypeFor[int](), elem), reflect.PointerTo(elem), reflect.TypeFor[any](), reflect.ArrayOf(1, elem),
		reflect.StructOf([]reflect.StructField{{Name: "A", Type: elem}, {Name: "B", Type: elem}}),
	}[r.IntN(5)]
	return t, func(path string, model map[string]string) reflect.Value {
		v := reflect.New(t).Elem()
		if r.IntN(4) == 0 {
			return v
		}
		switch t.Kind() {
		case reflect.Map:
			v.Set(reflect.MakeMap(t))
			for _, k := range r.Perm(3)[:r.IntN(3)] {
				v.SetMapIndex(reflect.ValueOf(k), inner(fmt.Sprintf("%s[%d]", path, k), model))
			}
		case reflect.Pointer:
			v.Set(reflect.New(elem))
			v.Elem().Set(inner(path, model))
		case reflect.Array:
			v.Index(0).Set(inner(path+"[0]", model))
		case reflect.Struct:
			v.Field(0).Set(inner(path+".A", model))
			v.Field(1).Set(inner(path+".B", model))
		default:
			v.Set(inner(path, model))
		}
		return v
	}
}

func TestDiffAgreesWithModel(t *testing.T) {
	type box struct{ V any }
	r := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		_, generate := randomType(r, r.IntN(4))
		a, b := map[string]string{}, map[string]string{}
		got, want := box{generate(".V", a).Interface()}, box{generate(".V", b).Interface()}
		paths := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
		paths = slices.DeleteFunc(paths, func(p string) bool { return a[p] == b[p] })
		text := "<nil>"
		if len(paths) > 0 {
			p := slices.Min(paths)
			zero := map[string]string{"1": "0", "2": "0", `"a"`: `""`, "true": "false"}[a[p]+b[p]]
			text = fmt.Sprintf("%s is %s instead of %s", p, cmp.Or(a[p], zero), cmp.Or(b[p], zero))
			if a[p] == "present" {
				text = p + " is present, but should be missing"
			} else if b[p] == "present" {
				text = p + " is missing"
			}
		}
		if err := Diff(got, want); fmt.Sprint(err) != text {
			t.Fatalf("Diff(%#v, %#v) = %v, want %s", got, want, err, text)
		}
	}
}

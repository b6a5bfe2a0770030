package invariant

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Diff returns an error that names the first difference between two values, or nil if there is none. A missing key of
// a map counts as the zero value, at any depth, and a nil slice as an empty one. Diff panics if the types differ.
func Diff(got, want any) error {
	if reflect.TypeOf(got) != reflect.TypeOf(want) {
		panic(fmt.Sprintf("invariant.Diff needs two values of one type, but got %T and %T", got, want))
	}
	return diff("", reflect.ValueOf(got), reflect.ValueOf(want))
}

// diff compares the values at a path. A value is invalid if it is missing or nil.
func diff(path string, got, want reflect.Value) error {
	got, want = concrete(got), concrete(want)
	switch {
	case !got.IsValid() && !want.IsValid():
		return nil
	case !got.IsValid():
		got = reflect.Zero(want.Type())
	case !want.IsValid():
		want = reflect.Zero(got.Type())
	}
	differs := func(format string, args ...any) error {
		return fmt.Errorf("%s is %s", cmp.Or(path, "the value"), fmt.Sprintf(format, args...))
	}
	if got.Type() != want.Type() {
		return differs("%v (%v) instead of %v (%v)", got, got.Type(), want, want.Type())
	}
	switch got.Kind() {
	case reflect.Map:
		keys := append(got.MapKeys(), want.MapKeys()...)
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(show(a), show(b)) })
		for _, k := range keys {
			if err := diff(path+"["+show(k)+"]", got.MapIndex(k), want.MapIndex(k)); err != nil {
				return err
			}
		}
	case reflect.Struct:
		for i := range got.NumField() {
			if err := diff(path+"."+got.Type().Field(i).Name, got.Field(i), want.Field(i)); err != nil {
				return err
			}
		}
	case reflect.Slice, reflect.Array:
		if got.Len() != want.Len() {
			return differs("%v instead of %v", got, want)
		}
		for i := range got.Len() {
			if err := diff(fmt.Sprintf("%s[%d]", path, i), got.Index(i), want.Index(i)); err != nil {
				if slices.Equal(sortedElems(got), sortedElems(want)) {
					return differs("%v instead of %v, which is only another order (read a set as a map[T]bool)", got, want)
				}
				return err
			}
		}
	default:
		if !got.Equal(want) {
			return differs("%s instead of %s", show(got), show(want))
		}
	}
	return nil
}

func sortedElems(list reflect.Value) (out []string) {
	for i := range list.Len() {
		out = append(out, show(list.Index(i)))
	}
	slices.Sort(out)
	return out
}

// concrete follows pointers and interfaces.
func concrete(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

func show(v reflect.Value) string {
	v = concrete(v)
	if v.Kind() == reflect.String {
		return fmt.Sprintf("%q", v)
	}
	return fmt.Sprint(v)
}

package fields

import (
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// Has reports whether one of the values equals v.
func Has(values []any, v any) bool {
	return slices.ContainsFunc(values, func(o any) bool { return value.Equal(o, v) })
}

// Hashable returns v if it can be the key of a Go map, and otherwise nil.
func Hashable(v any) any {
	if _, ok := v.([]byte); ok {
		return nil
	}
	return v
}

// ShownWidth is the maximum width of a value in a sentence.
const ShownWidth = 120

// Show shortens a value for use in a sentence.
func Show(v any) string { return brief.Value(v, ShownWidth) }

// Printed returns the beginning of value.String(v), for output that programs read.
func Printed(v any, limit int) string { return value.Cut(value.String(v), limit) }

// MapScalars replaces the Strings, Longs and UUIDs in v, except for the keys of maps.
func MapScalars(field string, v any, f func(field string, v any) any) any {
	each := func(elems []any) []any {
		for i, e := range elems {
			if field == "" && value.KindOf(v) == value.KindList { // a tuple
				elems[i] = MapScalars(tupleField(i), e, f)
			} else {
				elems[i] = MapScalars(field, e, f)
			}
		}
		return elems
	}
	switch x := v.(type) {
	case *value.Record:
		var fields []any
		for i, name := range x.Type().Fields {
			fields = append(fields, MapScalars(name, x.At(i), f))
		}
		return value.NewRecord(x.Type(), fields...)
	case *value.Map:
		var pairs []any
		for k, e := range x.All() {
			name, _ := k.(string)
			pairs = append(pairs, k, MapScalars(name, e, f))
		}
		return value.MapOf(pairs...)
	case *value.List:
		return value.NewList(each(slices.Collect(x.All()))...)
	case *value.Set:
		return value.NewSet(each(slices.Collect(x.All()))...)
	}
	if k := value.KindOf(v); k == value.KindString || k == value.KindLong || k == value.KindUUID {
		return f(field, v)
	}
	return v
}

// tupleField names an element of a list that is not in a field. Later elements are taken for a collection.
func tupleField(i int) string { return "element " + strconv.Itoa(min(i, maxFields)) }

// ScalarsOf returns the Strings, Longs and UUIDs in some values, including the keys of outermost maps.
func ScalarsOf(values ...any) (out []any) {
	for _, v := range values {
		if m, ok := v.(*value.Map); ok {
			for k := range m.All() {
				out = append(out, ScalarsOf(k)...)
			}
		}
		MapScalars("", v, func(_ string, s any) any { out = append(out, s); return s })
	}
	return out
}

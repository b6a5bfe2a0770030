package recordtype

import (
	"fmt"
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file selects the values for a migration function that takes a Go map, or a collection of maps.

// Tombstone is what the migration of a depot returns to drop a record.
var Tombstone = value.NewRecord(value.RecordTypeOf("rama.Tombstone"))

// collectionOf returns the map, slice or array that t is or points to, or nil. t may be nil.
func collectionOf(t reflect.Type) reflect.Type {
	if t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t == nil || t.Kind() != reflect.Map && t.Kind() != reflect.Slice && t.Kind() != reflect.Array {
		return nil
	}
	return t
}

// TakesMap reports whether the function takes a map, or a collection of maps, without a struct in it.
func (m *Migration) TakesMap() bool {
	t := collectionOf(m.param)
	for depth := 0; m.takes == nil && t != nil && depth < 2*maxPath; depth++ {
		if t.Kind() == reflect.Map {
			return true
		}
		t = collectionOf(t.Elem())
	}
	return false
}

// HasStructForMap reports whether v has a struct where the function's parameter has a map.
func (m *Migration) HasStructForMap(v any) bool { return m.TakesMap() && hasStructForMap(v, m.param) }

func hasStructForMap(v any, t reflect.Type) (found bool) {
	t = collectionOf(t)
	if _, isRecord := v.(*value.Record); isRecord || collectionOf(t.Elem()) == nil {
		return isRecord && t.Kind() == reflect.Map
	}
	elems, entries := value.Parts(v)
	for _, e := range entries {
		elems = append(elems, e.V)
	}
	for _, e := range elems {
		found = found || hasStructForMap(e, t.Elem())
	}
	return found
}

// WithStructs returns a migration whose map parameter also receives structs. v0.12.0 and earlier passed them, and a
// migration that they began must treat all its rows alike. skip is the call with which the module can end that.
func (m *Migration) WithStructs(skip string) *Migration {
	out := *m
	out.skipStructs = skip
	return &out
}

func (m *Migration) applyToMaps(v any) (any, error) {
	hasStruct := hasStructForMap(v, m.param)
	switch {
	case !hasStruct && (collectionOf(m.param).Kind() != reflect.Map || value.KindOf(v) == value.KindMap):
		return m.fn(v)
	case !hasStruct || m.skipStructs == "":
		return v, nil
	}
	out, err := m.fn(v)
	r, isRecord := v.(*value.Record)
	switch {
	case err != nil || !isRecord:
	case value.Equal(out, Tombstone):
		return nil, fmt.Errorf("the function takes a map, but would drop a %s struct. Keep the migration's ID, and either "+
			"let the function take any, or add %s so that it skips structs", value.TypeOf(r).Short(), m.skipStructs)
	case m.mixed && value.Equal(out, r.Map()): // the function can return an unchanged struct only as a map
		return v, nil
	}
	return out, err
}

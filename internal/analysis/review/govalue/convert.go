// Package govalue converts the engine's values to the Go types of a program, and prints them as Go source.
package govalue

import (
	"reflect"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// RecordAs converts a record to the type t, if it is of that type. A map is of each struct type whose fields it has,
// and a struct is of each such type that has no name.
func RecordAs(record any, t reflect.Type) (reflect.Value, bool) {
	base := t
	if t.Kind() == reflect.Pointer {
		base = t.Elem()
	}
	switch v := record.(type) {
	case *value.Record:
		unnamed := base.Kind() == reflect.Struct && strings.HasPrefix(base.String(), "struct {")
		if base.Kind() != reflect.Interface && base.String() != value.TypeOf(v).Name && !(unnamed && hasAll(v.Map(), base)) {
			return reflect.Value{}, false
		}
	case *value.Map:
		if base.Kind() == reflect.Struct && !hasAll(v, base) {
			return reflect.Value{}, false
		}
	}
	out := reflect.New(t).Elem()
	return out, Convert(out, record, nil) == nil
}

// hasAll reports whether a map has a key for each field of a struct type.
func hasAll(m *value.Map, t reflect.Type) bool {
	for f := range t.Fields() {
		if !hasField(m, f) {
			return false
		}
	}
	return t.NumField() > 0
}

func hasField(m *value.Map, f reflect.StructField) bool {
	for k := range m.All() {
		if key, ok := k.(string); ok && value.NamesField(key, f) {
			return true
		}
	}
	return false
}

// Convert decodes a value for an invariant. s is the value's schema, or nil.
func Convert(dst reflect.Value, v any, s *pstate.Schema) error {
	d := value.Decoder{Lenient: true, Any: Natural, AnyKey: naturalKey, Shape: schemaShape{s}}
	return d.Decode(v, dst.Addr().Interface())
}

// schemaShape implements value.Shape. Its schema may be nil.
type schemaShape struct{ schema *pstate.Schema }

func (s schemaShape) At(key any) value.Shape { return schemaShape{pstate.Child(s.schema, key)} }

func (s schemaShape) Keys() []string { return pstate.Keys(s.schema) }

// Natural converts a value for the type any: a record to its struct, a list or a set to []any, and a map to
// map[any]any.
func Natural(v any) any {
	switch x := v.(type) {
	case *value.Record:
		for _, t := range value.GoTypes(value.TypeOf(x).Name) {
			if g, err := value.ToType(x, t); err == nil {
				return g.Interface()
			}
		}
	case *value.List, *value.Set:
		elems := value.Elements(v)
		out := make([]any, len(elems))
		for i, e := range elems {
			out[i] = Natural(e)
		}
		return out
	case *value.Map:
		out := map[any]any{}
		for k, e := range x.All() {
			out[naturalKey(k)] = Natural(e)
		}
		return out
	}
	return value.ToGo(v)
}

// naturalKey converts a list to an array, and prints other values that cannot be the key of a Go map.
func naturalKey(k any) any {
	if l, ok := k.(*value.List); ok {
		array := reflect.New(reflect.ArrayOf(l.Len(), reflect.TypeFor[any]())).Elem()
		for i, e := range l.Elems() {
			if e != nil {
				array.Index(i).Set(reflect.ValueOf(naturalKey(e)))
			}
		}
		return array.Interface()
	}
	if g := Natural(k); g == nil || reflect.ValueOf(g).Comparable() {
		return g
	}
	return value.String(k)
}

// Package govalue converts the engine's values to the Go types of a program, and prints them as Go source.
package govalue

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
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
		if _, ok := fieldOf(m, f); !ok {
			return false
		}
	}
	return t.NumField() > 0
}

var separators = strings.NewReplacer("-", "", "_", "", " ", "", "?", "")

// names reports whether a key, such as "user-id", corresponds to a field, such as UserID.
func names(f reflect.StructField, key any) bool {
	s, ok := key.(string)
	return ok && (s == f.Tag.Get("rama") || strings.EqualFold(s, f.Name) ||
		len(s) > len(f.Name) && strings.EqualFold(separators.Replace(s), f.Name))
}

func fieldOf(m *value.Map, f reflect.StructField) (value.Entry, bool) {
	for k, v := range m.All() {
		if names(f, k) {
			return value.Entry{K: k, V: v}, true
		}
	}
	return value.Entry{}, false
}

// Convert is a lenient value.Into. nil becomes a zero value, a set a map to true, and a list a struct. s may be nil.
func Convert(dst reflect.Value, v any, s *pstate.Schema) (err error) {
	t := dst.Type()
	r, isRecord := v.(*value.Record)
	switch {
	case v == nil:
		return nil
	case reflect.TypeOf(v) == t && t.Kind() != reflect.Slice && t.Kind() != reflect.Pointer: // a scalar
		dst.Set(reflect.ValueOf(v))
		return nil
	case t.Kind() == reflect.Interface && t.NumMethod() == 0:
		dst.Set(reflect.ValueOf(Natural(v)))
		return nil
	case t.Kind() == reflect.Interface && isRecord && reflect.TypeOf(Natural(v)).Implements(t):
		dst.Set(reflect.ValueOf(Natural(v)))
		return nil
	case t.Kind() == reflect.Pointer && reflect.TypeOf(v) != t:
		dst.Set(reflect.New(t.Elem()))
		return Convert(dst.Elem(), v, s)
	case isRecord && t.String() != value.TypeOf(r).Name && (t.Kind() == reflect.Struct || t.Kind() == reflect.Map):
		v, s = r.Map(), &pstate.Schema{}
		for _, name := range r.Type().Fields {
			s.Fields = append(s.Fields, pstate.Field{Key: name})
		}
	}
	part := func(t reflect.Type, v any, s *pstate.Schema) reflect.Value {
		out := reflect.New(t).Elem()
		err = cmp.Or(err, Convert(out, v, s))
		return out
	}
	put := func(k any, e reflect.Value) {
		key := part(t.Key(), k, nil)
		if t.Key().Kind() == reflect.Interface && k != nil {
			key = reflect.ValueOf(naturalKey(k))
		}
		if !key.Comparable() {
			err = fmt.Errorf("%s cannot be the key of a Go map", fields.Show(k))
		} else {
			dst.SetMapIndex(key, e)
		}
	}
	elems := fields.ElemsOf(v)
	m, isMap := v.(*value.Map)
	isList := value.KindOf(v) == value.KindList
	isCollection := isList || value.KindOf(v) == value.KindSet
	switch kind := t.Kind(); {
	case kind == reflect.Map && isMap:
		dst.Set(reflect.MakeMap(t))
		for k, e := range m.All() {
			put(k, part(t.Elem(), e, Child(s, k)))
		}
	case kind == reflect.Map && isCollection && t.Elem().Kind() == reflect.Bool:
		dst.Set(reflect.MakeMap(t))
		for _, e := range elems {
			put(e, part(t.Elem(), true, nil))
		}
	case kind == reflect.Map && isCollection && t.Elem().Size() == 0:
		dst.Set(reflect.MakeMap(t))
		for _, e := range elems {
			put(e, reflect.Zero(t.Elem()))
		}
	case kind == reflect.Slice && isCollection:
		for _, e := range elems {
			dst.Set(reflect.Append(dst, part(t.Elem(), e, Child(s, nil))))
		}
	case kind == reflect.Array && isList && t.Len() == len(elems):
		for i, e := range elems {
			dst.Index(i).Set(part(t.Elem(), e, nil))
		}
	case kind == reflect.Struct && (isMap || isList && t.NumField() == len(elems)):
		for i := range t.NumField() {
			f := t.Field(i)
			to := reflect.NewAt(f.Type, dst.Field(i).Addr().UnsafePointer()).Elem() // the field may be unexported
			if isList {
				to.Set(part(f.Type, elems[i], nil))
			} else if e, ok := fieldOf(m, f); ok {
				to.Set(part(f.Type, e.V, Child(s, e.K)))
			} else if s != nil && len(s.Fields) > 0 &&
				!slices.ContainsFunc(s.Fields, func(k pstate.Field) bool { return names(f, k.Key) }) {
				return errors.New("the data has no field " + f.Name)
			}
		}
	default:
		return value.Into(v, dst.Addr().Interface())
	}
	return err
}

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
		elems := fields.ElemsOf(v)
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

// Child returns the schema of the value under a key. s may be nil.
func Child(s *pstate.Schema, key any) *pstate.Schema {
	if s == nil {
		return nil
	}
	if i := slices.IndexFunc(s.Fields, func(f pstate.Field) bool { return f.Key == key }); i >= 0 {
		return s.Fields[i].Schema
	}
	return s.Elem
}

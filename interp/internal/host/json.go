package host

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/made"
)

// Interface is an interface of the program as a part of one of its types. When the program runs it is an
// any, and so compiled code would put anything there.
type Interface struct {
	Name    string // as Go prints it; empty for a part that is none
	Methods bool
}

// The json package fills an any, and refuses an interface with methods. JSON are the functions that stand
// for its own.
func (h *Host) JSON() map[string]any {
	return map[string]any{
		"Unmarshal": func(data []byte, v any) error { return h.refilled(json.Unmarshal(data, v), v) },
	}
}

// JSONDecode is the method Decode of a json.Decoder.
func (h *Host) JSONDecode(d *json.Decoder, v any) error { return h.refilled(d.Decode(v), v) }

// refilled takes what JSON has put into interfaces with methods out of v again, and tells of the first.
func (h *Host) refilled(err error, v any) error {
	if v == nil || !h.mayRefuse(reflect.TypeOf(v), map[reflect.Type]bool{}) {
		return err
	}
	r := refusal{h: h, seen: map[any]bool{}}
	r.visit(reflect.ValueOf(v), "", "", false)
	var e *json.UnmarshalTypeError
	if r.first == nil || err != nil && !errors.As(err, &e) {
		return err
	}
	return r.first
}

// mayRefuse reports whether an interface with methods can be reached from a value of type t, other than
// through another interface.
func (h *Host) mayRefuse(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	for _, i := range h.program.Interfaces[t] {
		if i.Methods {
			return true
		}
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return h.mayRefuse(t.Elem(), seen)
	case reflect.Struct:
		for i := range t.NumField() {
			if h.mayRefuse(t.Field(i).Type, seen) {
				return true
			}
		}
	}
	return false
}

// refusal looks for what JSON has put where it does not belong.
type refusal struct {
	h     *Host
	seen  map[any]bool // pointers
	first *json.UnmarshalTypeError
	count int // the number of rejected values
}

// visit checks v. If promoted is true, v is an embedded struct, and errors attribute its fields to strct.
func (r *refusal) visit(v reflect.Value, strct, path string, promoted bool) {
	parts := r.h.program.Interfaces[v.Type()]
	part := func(i int, x reflect.Value, strct, path string) bool {
		if i < len(parts) && parts[i].Methods {
			return r.check(x, parts[i], strct, path)
		}
		r.visit(x, strct, path, false)
		return true
	}
	switch v.Kind() {
	case reflect.Pointer:
		pointer := [2]any{v.Type(), v.UnsafePointer()} // v.Interface would panic for an unexported embedded field
		if v.IsNil() || r.seen[pointer] {
			return
		}
		r.seen[pointer] = true
		r.visit(v.Elem(), strct, path, promoted)
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			if !part(0, v.Index(i), strct, path) {
				v.Index(i).SetZero()
			}
		}
	case reflect.Map:
		for it := v.MapRange(); it.Next(); {
			// A map element is not addressable, so change a copy and store it.
			elem, before := reflect.New(v.Type().Elem()).Elem(), r.count
			elem.Set(it.Value())
			if !part(1, elem, strct, path) {
				elem.SetZero()
			}
			if r.count > before {
				v.SetMapIndex(it.Key(), elem)
			}
		}
	case reflect.Struct:
		if !promoted {
			strct = v.Type().Name()
		}
		for i := range v.NumField() {
			f := v.Type().Field(i)
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			embedded := f.Anonymous && reflect.Indirect(v.Field(i)).Kind() == reflect.Struct
			if name == "-" || !f.IsExported() && !embedded {
				continue
			}
			if embedded && name == "" {
				r.visit(v.Field(i), strct, strings.TrimPrefix(path+"."+f.Name, "."), true)
				continue
			}
			if name == "" {
				name = f.Name
			}
			if !part(i, v.Field(i), strct, strings.TrimPrefix(path+"."+name, ".")) {
				v.Field(i).SetZero()
			}
		}
	}
}

// check reports whether what an interface holds may stay.
func (r *refusal) check(x reflect.Value, i Interface, strct, path string) bool {
	what := ""
	switch x.Interface().(type) {
	case string:
		what = "string"
	case float64, json.Number:
		what = "number"
	case bool:
		what = "bool"
	case []any:
		what = "array"
	case map[string]any:
		what = "object"
	default:
		return true
	}
	r.count++
	if r.first == nil {
		t := made.New(made.Layout{Name: i.Name, Named: true, Like: reflect.TypeFor[any]()})
		r.first = &json.UnmarshalTypeError{Value: what, Type: t.Reflect, Struct: strct, Field: path}
	}
	return false
}

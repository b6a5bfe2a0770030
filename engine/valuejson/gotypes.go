package valuejson

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A goType describes a Go type to a process that lacks the module's code. Types refer to each other by their indexes
// in a list, so they can be recursive.
type goType struct {
	// Name is the record name of a struct. Other types have the name that Go prints.
	Name      string
	Kind      reflect.Kind
	Bits, Len int     `json:",omitempty"`
	Key, Elem int     `json:",omitempty"`
	Fields    []field `json:",omitempty"`
	// IsUUID and IsSet mark the array and the slice that do not become Bytes or a List.
	IsUUID, IsSet bool `json:",omitempty"`
	// Refusal says why JSON cannot fill the type. If NoZero is set, not even its zero value can be built.
	Refusal string `json:",omitempty"`
	NoZero  bool   `json:",omitempty"`
}

// A field is a stored field of a struct.
type field struct {
	Name, Key string // in Go and in a record
	Type      int
	// Tag is the name in the field's json tag. Quoted is set if the tag has the option "string", and Excluded if the tag
	// is "-".
	Tag                        string `json:",omitempty"`
	Quoted, Excluded, Embedded bool   `json:",omitempty"`
}

// collections maps the engine's collections to the Go types that have the same values.
var collections = map[reflect.Type]reflect.Type{
	reflect.TypeFor[*value.List](): reflect.TypeFor[[]any](),
	reflect.TypeFor[*value.Set]():  reflect.TypeFor[value.SetLit](),
	reflect.TypeFor[*value.Map]():  reflect.TypeFor[map[string]any](),
}

type describer struct {
	types   []*goType
	indexes map[reflect.Type]int
}

// add describes t and the types inside it, and returns the index of t.
func (d *describer) add(t reflect.Type) int {
	if same := collections[t]; same != nil {
		t = same
	}
	if i, ok := d.indexes[t]; ok {
		return i
	}
	out := &goType{
		Name: t.String(), Kind: t.Kind(),
		IsUUID: t == reflect.TypeFor[uuid.UUID](), IsSet: t == reflect.TypeFor[value.SetLit](),
	}
	d.indexes[t], d.types = len(d.types), append(d.types, out)
	if p := reflect.PointerTo(t); !out.IsUUID &&
		(p.Implements(reflect.TypeFor[json.Unmarshaler]()) || p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())) {
		out.Refusal = "its UnmarshalJSON or UnmarshalText method would have to run; use the Go client"
	}
	switch k := t.Kind(); {
	case k >= reflect.Int && k <= reflect.Float64:
		out.Bits = t.Bits()
	case k == reflect.Array:
		out.Len, out.Elem = t.Len(), d.part(t.Elem(), t, 0)
	case k == reflect.Pointer && t.Elem().Kind() == k && t.Elem().Name() != "": // "type P *P" has no end
		out.Refusal = "it points to a named pointer type; use the Go client"
	case k == reflect.Pointer, k == reflect.Slice:
		out.Elem = d.part(t.Elem(), t, 0)
	case k == reflect.Map:
		out.Key, out.Elem = d.part(t.Key(), t, 0), d.part(t.Elem(), t, 1)
	case k == reflect.Struct:
		d.addFields(out, t)
	case k != reflect.Bool && k != reflect.String && k != reflect.Interface:
		out.Refusal, out.NoZero = "it cannot be stored; change the field's type", true
	}
	return d.indexes[t]
}

// part is like add for part i of the type owner. Only the owner knows the methods of an interpreted interface.
func (d *describer) part(t, owner reflect.Type, i int) int {
	in := value.InterfaceAt(t, owner, i)
	if in == nil {
		return d.add(t)
	}
	d.types = append(d.types, &goType{
		Name: in.Name, Kind: reflect.Interface, Refusal: "JSON does not say which type implements it; use the Go client",
	})
	return len(d.types) - 1
}

func (d *describer) addFields(out *goType, t reflect.Type) {
	record, fields := value.Layout(t)
	out.Name = record.Name
	switch {
	case t == reflect.TypeFor[time.Time]():
		out.Refusal, out.NoZero = "it cannot be stored; change the field to a string, or to an int64 of milliseconds", true
	case len(fields) == 0 && t.NumField() > 0:
		out.Refusal, out.NoZero = "it has no exported fields; use the Go client", true
	}
	for i, f := range fields {
		tag, excluded := strings.Split(f.Tag.Get("json"), ","), f.Tag.Get("json") == "-"
		if excluded {
			tag[0] = ""
		}
		out.Fields = append(out.Fields, field{
			Name: f.Name, Key: record.Fields[i], Type: d.part(f.Type, t, f.Index[0]),
			Tag: tag[0], Quoted: slices.Contains(tag[1:], "string"), Excluded: excluded,
			Embedded: f.Anonymous && tag[0] == "" && !excluded,
		})
	}
}

package value

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/google/uuid"
)

// ConvertError says which part of a Go value cannot be a value of the engine, or which part
// of a value does not fit a Go type. Path leads from the outermost value to that part.
type ConvertError struct {
	Path   string
	Reason string
}

func (e *ConvertError) Error() string {
	if e.Path == "" {
		return e.Reason
	}
	return Cut(e.Path, 100) + ": " + e.Reason // the path may lead round and round
}

// within puts a step in front of the path of a ConvertError.
func within(step string, err error) error {
	if e, ok := err.(*ConvertError); ok {
		return &ConvertError{step + e.Path, e.Reason}
	}
	return err
}

// From converts what a Go program hands over into a value: any int is a Long, any float a
// Double; slices, arrays, maps and SetLit become collections; a struct becomes a record of
// its exported fields; a pointer stands for what it points to. A nil slice or map is empty,
// a nil pointer nil; of a Lit what it holds. What cannot be a value is a *ConvertError.
func From(v any) (any, error) {
	switch v := v.(type) {
	case nil, bool, int64, float64, string, uuid.UUID:
		return v, nil
	case int:
		return int64(v), nil
	}
	out, err := fromAny(v, 0)
	if err != nil {
		return nil, err
	}
	if out, err = Nested(out); err != nil {
		return nil, tooDeep()
	}
	return out, nil
}

// Lit is a value that stands for itself where its text would be a variable.
type Lit struct{ V any }

// plain normalises typed nil pointers of our collections to empty ones.
func plain(v any) any {
	switch c := v.(type) {
	case *List:
		if c == nil {
			return EmptyList
		}
	case *Set:
		if c == nil {
			return EmptySet
		}
	case *Map:
		if c == nil {
			return EmptyMap
		}
	case *Record:
		if c == nil {
			return nil
		}
	}
	return v
}

func fromAny(v any, depth int) (any, error) {
	switch v := v.(type) {
	case nil, bool, int64, float64, string, uuid.UUID, *List, *Set, *Map, *Record:
		return plain(v), nil
	case int:
		return int64(v), nil
	case []byte:
		return append([]byte{}, v...), nil
	case Lit:
		in := v.V
		for l, ok := in.(Lit); ok; l, ok = in.(Lit) {
			in = l.V
		}
		return fromAny(in, depth)
	case SetLit:
		es, err := fromSlice(v, depth)
		return NewSet(es...), err
	case []any:
		es, err := fromSlice(v, depth)
		return NewList(es...), err
	}
	return fromReflect(reflect.ValueOf(v), depth)
}

func fromSlice(vs []any, depth int) ([]any, error) {
	if depth >= MaxDepth {
		return nil, tooDeep()
	}
	es := make([]any, len(vs))
	for i, e := range vs {
		var err error
		if es[i], err = fromAny(e, depth+1); err != nil {
			return nil, within(fmt.Sprintf("[%d]", i), err)
		}
	}
	return es, nil
}

func tooDeep() error {
	return &ConvertError{"", fmt.Sprintf(
		"nested more than %d levels deep; check for a pointer or slice that refers to itself", MaxDepth)}
}

func fromReflect(r reflect.Value, depth int) (any, error) {
	if depth >= MaxDepth {
		return nil, tooDeep()
	}
	switch r.Kind() {
	case reflect.Bool:
		return r.Bool(), nil
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return r.Int(), nil
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		if r.Uint() > math.MaxInt64 {
			return nil, &ConvertError{"", fmt.Sprintf("%d overflows a Long", r.Uint())}
		}
		return int64(r.Uint()), nil
	case reflect.Float32, reflect.Float64:
		return r.Float(), nil
	case reflect.String:
		return r.String(), nil
	case reflect.Interface:
		if r.IsNil() {
			return nil, nil
		}
		return fromAny(r.Elem().Interface(), depth)
	case reflect.Pointer:
		if r.IsNil() {
			return nil, nil
		}
		return fromElem(r.Elem(), depth+1)
	case reflect.Slice, reflect.Array:
		return fromReflectSlice(r, depth)
	case reflect.Map:
		return fromReflectMap(r, depth)
	case reflect.Struct:
		return fromStruct(r, depth)
	case reflect.Complex64, reflect.Complex128:
		return nil, &ConvertError{"", fmt.Sprintf("a %s cannot be used as a value: store real(x) and imag(x) as "+
			"Doubles", r.Kind())}
	}
	return nil, &ConvertError{"", fmt.Sprintf(
		"a %s cannot be used as a value: it cannot be stored or sent to another task", r.Kind())}
}

// fromElem converts a part of a Go value; through Interface where that is possible, so that
// our own types are met in it.
func fromElem(r reflect.Value, depth int) (any, error) {
	if r.CanInterface() {
		return fromAny(r.Interface(), depth)
	}
	return fromReflect(r, depth)
}

func fromReflectSlice(r reflect.Value, depth int) (any, error) {
	if r.Type() == reflect.TypeFor[uuid.UUID]() {
		return r.Interface(), nil
	}
	if r.Type().Elem().Kind() == reflect.Uint8 {
		b := make([]byte, r.Len())
		reflect.Copy(reflect.ValueOf(b), r)
		return b, nil
	}
	es := make([]any, r.Len())
	for i := range es {
		var err error
		if es[i], err = fromElem(r.Index(i), depth+1); err != nil {
			return nil, within(fmt.Sprintf("[%d]", i), err)
		}
	}
	return NewList(es...), nil
}

func fromReflectMap(r reflect.Value, depth int) (any, error) {
	es := make([]Entry, 0, r.Len())
	for it := r.MapRange(); it.Next(); {
		k, err := fromElem(it.Key(), depth+1)
		if err != nil {
			return nil, within(fmt.Sprintf("[key of type %s]", it.Key().Type()), err)
		}
		v, err := fromElem(it.Value(), depth+1)
		if err != nil {
			return nil, within("["+Brief(k)+"]", err)
		}
		es = append(es, Entry{k, v})
	}
	m := NewMap(es...)
	if m.Len() < len(es) { // Go's maps have no order: which of them stayed would be chance
		return nil, &ConvertError{"", fmt.Sprintf("several keys of a %s convert to the same value %s: keep only one of them",
			r.Type(), Brief(doubled(r, depth)))}
	}
	return m, nil
}

// doubled returns a value that several keys of a Go map are.
func doubled(r reflect.Value, depth int) any {
	seen := EmptySet
	for _, k := range r.MapKeys() {
		v, _ := fromElem(k, depth+1)
		if seen.Has(v) {
			return v
		}
		seen = seen.Add(v)
	}
	return nil
}

func fromStruct(r reflect.Value, depth int) (any, error) {
	p := planOf(r.Type())
	switch {
	case r.Type() == reflect.TypeFor[time.Time]():
		return nil, &ConvertError{"", "a time.Time cannot be used as a value: store t.UnixMilli() as a Long, and convert " +
			"it back with time.UnixMilli(n)"}
	case p.refused != "":
		return nil, &ConvertError{"", p.refused}
	case p.hidden:
		return nil, &ConvertError{"", fmt.Sprintf("%s has no exported fields, so none of its data would be stored: start "+
			"the field names with a capital letter", p.record.One())}
	}
	vals := make([]any, len(p.index))
	for i, f := range p.index {
		var err error
		if vals[i], err = fromElem(r.Field(f), depth+1); err != nil {
			return nil, within("."+p.record.Fields[i], err)
		}
	}
	return NewRecord(p.record, vals...), nil
}

// structPlan is how a struct type becomes a record; field i of the record is field index[i].
type structPlan struct {
	record *RecordType
	index  []int
	hidden bool // it has fields, and all are unexported
	// refused says why it is no value, although it is a struct.
	refused string
}

var structPlans sync.Map // reflect.Type → *structPlan

// Refuse says why structs of a type are no values.
func Refuse(t reflect.Type, why string) {
	p := *planOf(t)
	p.refused = why
	structPlans.Store(t, &p)
}

func planOf(t reflect.Type) *structPlan {
	if p, ok := structPlans.Load(t); ok {
		return p.(*structPlan)
	}
	name := t.String()
	if t.Name() == "" {
		name = "struct"
	}
	var fields []string
	p := &structPlan{}
	for i := range t.NumField() {
		f := t.Field(i)
		key := f.Tag.Get("rama")
		if !f.IsExported() || key == "-" {
			continue
		}
		if key == "" {
			key = FieldKey(f.Name)
		}
		fields = append(fields, key)
		p.index = append(p.index, i)
	}
	p.hidden = t.NumField() > 0
	for i := range t.NumField() {
		_, interpreted := t.Field(i).Tag.Lookup(hiddenTag)
		p.hidden = p.hidden && (interpreted || !t.Field(i).IsExported())
	}
	p.record = RecordTypeOf(name, fields...)
	got, _ := structPlans.LoadOrStore(t, p)
	return got.(*structPlan)
}

// hiddenTag marks an unexported field of an interpreted type, whose fields all are exported.
const hiddenTag = "ramahidden"

// RecordTypeFor returns the record type that structs of type t become; ok is false when t,
// or what it points to, is no struct.
func RecordTypeFor(t reflect.Type) (rt *RecordType, ok bool) {
	if t = pointee(t); t == nil || t.Kind() != reflect.Struct {
		return nil, false
	}
	return planOf(t).record, true
}

// pointee returns what a type points to in the end, nil where that is only itself: type P *P.
func pointee(t reflect.Type) reflect.Type {
	for range MaxDepth {
		if t == nil || t.Kind() != reflect.Pointer {
			return t
		}
		t = t.Elem()
	}
	return nil
}

// FieldKey returns the key of a struct's field: its name with the leading run of capitals
// lowered, TodoID → todoID, ID → id, URLPath → urlPath.
func FieldKey(name string) string {
	rs := []rune(name)
	n := 0
	for n < len(rs) && unicode.IsUpper(rs[n]) {
		n++
	}
	if n > 1 && n < len(rs) && unicode.IsLower(rs[n]) {
		n--
	}
	return strings.ToLower(string(rs[:n])) + string(rs[n:])
}

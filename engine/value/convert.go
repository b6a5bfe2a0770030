package value

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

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
// The result shares no []byte with v.
func From(v any) (any, error) {
	switch v := v.(type) {
	case nil, bool, int64, float64, string, uuid.UUID:
		return v, nil
	case int:
		return int64(v), nil
	}
	out, err := fromAny(v, walk{})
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

// walk is the state of a conversion by From.
type walk struct {
	depth int
	// lost, if not nil, is set when an unexported field is dropped, instead of the conversion failing: an enclosing
	// struct can preserve the field with its MarshalBinary method.
	lost *bool
}

func (w walk) deeper() walk { return walk{w.depth + 1, w.lost} }

func fromAny(v any, w walk) (any, error) {
	switch v := v.(type) {
	case nil, bool, int64, float64, string, uuid.UUID:
		return v, nil
	case *List, *Set, *Map:
		return Detach(plain(v)), nil
	case *Record:
		if v == nil || !v.t.bytes {
			return plain(v), nil
		}
		vals, err := fromSlice(v.vals, w)
		if err != nil {
			return nil, err
		}
		return NewRecord(TypeOf(v), vals...), nil
	case int:
		return int64(v), nil
	case []byte:
		return append([]byte{}, v...), nil
	case Lit:
		in := v.V
		for l, ok := in.(Lit); ok; l, ok = in.(Lit) {
			in = l.V
		}
		return fromAny(in, w)
	case Reference:
		return v, nil
	case SetLit:
		es, err := fromSlice(v, w)
		return NewSet(es...), err
	case []any:
		es, err := fromSlice(v, w)
		return NewList(es...), err
	case []string: // as from strings.Fields and strings.Split; reflection takes twice as long
		if w.depth >= MaxDepth {
			return nil, tooDeep()
		}
		es := make([]any, len(v))
		for i, s := range v {
			es[i] = s
		}
		return flatList(es, 1), nil
	}
	r := reflect.ValueOf(v)
	out, err := fromReflect(r, w)
	if err != nil {
		return binaryInstead(r, err)
	}
	return out, nil
}

func fromSlice(vs []any, w walk) ([]any, error) {
	if w.depth >= MaxDepth {
		return nil, tooDeep()
	}
	es := make([]any, len(vs))
	for i, e := range vs {
		var err error
		if es[i], err = fromAny(e, w.deeper()); err != nil {
			return nil, within(fmt.Sprintf("[%d]", i), err)
		}
	}
	return es, nil
}

var tooDeepReason = fmt.Sprintf(
	"nested more than %d levels deep; check for a pointer or slice that refers to itself", MaxDepth)

// FunctionReason is the Reason of the ConvertError for a function, whether it is written in Go or in dataflow.
const FunctionReason = "a func cannot be used as a value: it cannot be stored or sent to another task"

// HoldsFunction reports whether a conversion has failed because the Go value is a function, or a collection that
// contains one. It is false for a function in a struct's field, which adds a dot to the error's path.
func HoldsFunction(err error) bool {
	e, ok := errors.AsType[*ConvertError](err)
	return ok && e.Reason == FunctionReason && !strings.HasPrefix(e.Path, ".") && !strings.Contains(e.Path, "].")
}

func tooDeep() error { return &ConvertError{"", tooDeepReason} }

func fromReflect(r reflect.Value, w walk) (any, error) {
	if w.depth >= MaxDepth {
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
		return fromAny(r.Elem().Interface(), w)
	case reflect.Pointer:
		if r.IsNil() {
			return nil, nil
		}
		return fromElem(r.Elem(), w.deeper())
	case reflect.Slice, reflect.Array:
		return fromReflectSlice(r, w)
	case reflect.Map:
		return fromReflectMap(r, w)
	case reflect.Struct:
		return fromStruct(r, w)
	case reflect.Func:
		return nil, &ConvertError{"", FunctionReason}
	case reflect.Complex64, reflect.Complex128:
		return nil, &ConvertError{"", fmt.Sprintf("a %s cannot be used as a value: store real(x) and imag(x) as "+
			"Doubles", r.Kind())}
	}
	return nil, &ConvertError{"", fmt.Sprintf(
		"a %s cannot be used as a value: it cannot be stored or sent to another task", r.Kind())}
}

// fromElem converts a part of a Go value; through Interface where that is possible, so that
// our own types are met in it.
func fromElem(r reflect.Value, w walk) (any, error) {
	if r.CanInterface() {
		return fromAny(r.Interface(), w)
	}
	return fromReflect(r, w)
}

func fromReflectSlice(r reflect.Value, w walk) (any, error) {
	if r.Type() == reflect.TypeFor[uuid.UUID]() {
		return r.Interface(), nil
	}
	if r.Type().Elem().Kind() == reflect.Uint8 {
		b := make([]byte, r.Len())
		if r.Type().Elem() == reflect.TypeFor[byte]() {
			reflect.Copy(reflect.ValueOf(b), r)
			return b, nil
		}
		for i := range b { // reflect.Copy needs identical element types
			b[i] = byte(r.Index(i).Uint())
		}
		return b, nil
	}
	es := make([]any, r.Len())
	for i := range es {
		var err error
		if es[i], err = fromElem(r.Index(i), w.deeper()); err != nil {
			return nil, within(fmt.Sprintf("[%d]", i), err)
		}
	}
	return NewList(es...), nil
}

// fromFlatMap is a fast path for a map[K]any from strings to common scalars. It returns false for any other map.
func fromFlatMap[K comparable](r reflect.Value) (*Map, bool) {
	if t := r.Type(); t.Key() != reflect.TypeFor[K]() || t.Elem() != reflect.TypeFor[any]() || !r.CanInterface() {
		return nil, false
	}
	m := r.Convert(reflect.TypeFor[map[K]any]()).Interface().(map[K]any)
	es := make([]Entry, 0, min(len(m), rowMax))
	for k, v := range m {
		e := Entry{k, v}
		if _, ok := e.K.(string); !ok {
			return nil, false
		}
		switch v := v.(type) {
		case nil, bool, int64, float64, string, uuid.UUID:
		case int:
			e.V = int64(v)
		default:
			return nil, false
		}
		es = append(es, e)
	}
	slices.SortFunc(es, byKey)
	return &Map{flatOf(es, 1)}, true
}

func fromReflectMap(r reflect.Value, w walk) (any, error) {
	if m, ok := fromFlatMap[any](r); ok {
		return m, nil
	}
	if m, ok := fromFlatMap[string](r); ok {
		return m, nil
	}
	es := make([]Entry, 0, r.Len())
	for it := r.MapRange(); it.Next(); {
		k, err := fromElem(it.Key(), w.deeper())
		if err != nil {
			return nil, within(fmt.Sprintf("[key of type %s]", it.Key().Type()), err)
		}
		v, err := fromElem(it.Value(), w.deeper())
		if err != nil {
			return nil, within("["+Brief(k)+"]", err)
		}
		es = append(es, Entry{k, v})
	}
	slices.SortFunc(es, byKey) // faster than the stable sort of NewMap
	m := NewMap(es...)
	if m.Len() < len(es) { // Go's maps have no order: which of them stayed would be chance
		return nil, &ConvertError{"", fmt.Sprintf("several keys of a %s convert to the same value %s: keep only one of them",
			r.Type(), Brief(doubled(r, w)))}
	}
	return m, nil
}

// doubled returns a value that several keys of a Go map are.
func doubled(r reflect.Value, w walk) any {
	seen := EmptySet
	for _, k := range r.MapKeys() {
		v, _ := fromElem(k, w.deeper())
		if seen.Has(v) {
			return v
		}
		seen = seen.Add(v)
	}
	return nil
}

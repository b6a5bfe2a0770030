package value

import (
	"cmp"
	"fmt"
	"reflect"
)

// A Decoder converts results to the Go types that a client or an invariant asks for. Unlike Into, it matches the key
// "user-id" with the field UserID, resets the fields that a value could have but lacks, and changes nothing on failure.
type Decoder struct {
	// Lenient accepts the shortcuts of invariants: nil becomes a zero value, a List fills the fields of a struct in
	// order, and unexported fields are filled too. The whole destination is replaced, and every field of a struct must
	// be one that the Shape allows.
	Lenient bool
	// Any and AnyKey, if set, replace ToGo for the type any. AnyKey converts the keys of maps.
	Any, AnyKey func(v any) any
	// Shape, if set, describes the value.
	Shape Shape
	// OptionalKeys, if set, lists keys that are known to be spelled correctly, even if the value lacks them.
	OptionalKeys func() []string
	// Doubt, if set, receives the first sign that a result is not what the caller meant, with a phrase for what the
	// decoder did about it. If Doubt is nil, such a sign is an error.
	Doubt func(action string, cause error)

	ownKeysOnly bool // a field without its own key keeps its value, as with Into
}

// Shape is what a schema declares about a value.
type Shape interface {
	// Keys returns the keys that a map can have, or nil if it can have any.
	Keys() []string
	// At returns the shape of the value at a key. For the elements of a collection, the key is nil.
	At(key any) Shape
}

// decoding is one call of Decode.
type decoding struct {
	Decoder
	// A struct may omit fields, so one of several maps can lack all its keys. A mismatch therefore counts only if no
	// value has matched its type.
	matched    []reflect.Type
	mismatches []mismatch
	// The value is decoded into a new variable. If that succeeds, writes copy its parts to the destination.
	writes []write
	// guessing is set below a key that matches its field only loosely. A doubt then rejects the match.
	guessing bool
	action   string // of the first doubt
	cause    error
}

type write struct{ to, from reflect.Value }

// place is a part of the new variable. If old is valid, it is the same part of the destination.
type place struct {
	reflect.Value
	old reflect.Value
}

func (p place) field(i int) place {
	if p.old.IsValid() {
		return place{p.Field(i), p.old.Field(i)}
	}
	return place{Value: settableField(p.Value, i)}
}

func (p place) index(i int) place {
	if p.old.IsValid() {
		return place{p.Index(i), p.old.Index(i)}
	}
	return place{Value: p.Index(i)}
}

// Decode stores v where dst points. If that fails, the error is a *ConvertError and the destination is unchanged.
func (d Decoder) Decode(v, dst any) error {
	p := reflect.ValueOf(dst)
	if p.Kind() != reflect.Pointer || p.IsNil() {
		return Into(v, dst) // reports the mistake
	}
	state := decoding{Decoder: d}
	if p.Elem().Kind() == reflect.String || p.Elem().CanInt() {
		return state.decode(place{Value: p.Elem()}, v, d.Shape, nil) // cannot fail halfway, so it needs no copy
	}
	out := place{reflect.New(p.Type().Elem()).Elem(), p.Elem()}
	if err := state.part(out, v, d.Shape, p.Type(), 0); err != nil {
		return err
	}
	if err := state.checkMismatches(); err != nil {
		return err
	}
	for _, w := range state.writes {
		w.to.Set(w.from)
	}
	if state.cause != nil {
		d.Doubt(state.action, state.cause)
	}
	return nil
}

// doubt returns cause if doubts are errors. Otherwise it notes the doubt, and the caller continues with the action.
func (d *decoding) doubt(action string, cause error) error {
	if d.Doubt == nil || d.guessing {
		return cause
	}
	if d.cause == nil {
		d.action, d.cause = action, cause
	}
	return nil
}

// part stores v in dst, whose type is part i of the type owner. See DeclareInterfaces for the numbering of parts.
func (d *decoding) part(dst place, v any, s Shape, owner reflect.Type, i int) error {
	if dst.old.IsValid() && (d.Lenient || !fillsInParts(dst.Type(), v)) {
		d.writes = append(d.writes, write{dst.old, dst.Value})
		dst.old = reflect.Value{}
	}
	if dst.Kind() == reflect.Interface {
		return d.decode(dst, v, s, declaredInterface(owner, i))
	}
	return d.decode(dst, v, s, nil)
}

// fillsInParts reports whether v sets the fields or elements of a variable of type t, instead of replacing it.
func fillsInParts(t reflect.Type, v any) bool {
	return t.Kind() == reflect.Struct && !isMarshaled(t, v) || t.Kind() == reflect.Array && KindOf(v) == KindList
}

func isMarshaled(t reflect.Type, v any) bool {
	r, ok := v.(*Record)
	return ok && r.t.binary && reflect.PointerTo(t).Implements(unmarshalerType)
}

func (d *decoding) decode(p place, v any, s Shape, declared *Interface) error {
	dst, t, kind := p.Value, p.Type(), KindOf(v)
	isListOrSet := kind == KindList || kind == KindSet
	switch {
	case v == nil && d.Lenient:
		dst.SetZero()
		return nil
	case t.Kind() == reflect.Interface:
		if v == nil || d.Any == nil || t.NumMethod() > 0 {
			return storeInterface(dst, v, declared)
		}
		dst.Set(reflect.ValueOf(d.Any(v)))
		return nil
	case reflect.TypeOf(v) == t, isMarshaled(t, v):
		return store(dst, v)
	}
	switch t.Kind() {
	case reflect.Pointer:
		if v != nil && pointee(t) != nil {
			dst.Set(reflect.New(t.Elem()))
			return d.part(place{Value: dst.Elem()}, v, s, t, 0)
		}
	case reflect.Struct:
		if v != nil || len(planOf(t).index) == 0 {
			return d.decodeStruct(p, v, s)
		}
	case reflect.Map:
		if r, ok := v.(*Record); ok {
			return d.decodeMap(dst, r.Map(), s)
		} else if kind == KindMap {
			return d.decodeMap(dst, v.(*Map), s)
		} else if isListOrSet && t.Elem().Kind() == reflect.Bool {
			var pairs []any
			for _, e := range Elements(v) {
				pairs = append(pairs, e, true)
			}
			return d.decodeMap(dst, MapOf(pairs...), s)
		}
	case reflect.Slice:
		if isListOrSet {
			elems := Elements(v)
			if len(elems) > 0 || !d.Lenient { // an invariant compares the result with slices that it builds from nil
				dst.Set(reflect.MakeSlice(t, len(elems), len(elems)))
			}
			return d.decodeElems(p, elems, s)
		}
	case reflect.Array:
		if elems := Elements(v); kind == KindList && len(elems) == t.Len() {
			return d.decodeElems(p, elems, s)
		} else if kind == KindList {
			return &ConvertError{"", fmt.Sprintf("%v: its length is %d", misfit(v, t), len(elems))}
		}
	}
	err := store(dst, v)
	if err != nil && v == nil {
		return &ConvertError{"", err.Error() + ": use a pointer for a value that can be missing"}
	}
	return err
}

func shapeAt(s Shape, key any) Shape {
	if s == nil {
		return nil
	}
	return s.At(key)
}

func (d *decoding) decodeElems(dst place, elems []any, s Shape) error {
	s = shapeAt(s, nil)
	for i, e := range elems {
		if err := d.part(dst.index(i), e, s, dst.Type(), 0); err != nil {
			return within(fmt.Sprintf("[%d]", i), err)
		}
	}
	return nil
}

func (d *decoding) decodeMap(dst reflect.Value, m *Map, s Shape) error {
	t := dst.Type()
	dst.Set(reflect.MakeMapWithSize(t, m.Len()))
	for k, e := range m.All() {
		key, elem := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
		err := cmp.Or(d.part(place{Value: key}, k, nil, t, 0), d.part(place{Value: elem}, e, shapeAt(s, k), t, 1))
		if err != nil {
			return within("["+Brief(k)+"]", err)
		}
		if d.AnyKey != nil && k != nil && t.Key() == reflect.TypeFor[any]() {
			key = reflect.ValueOf(d.AnyKey(k))
		} else if !hashable(k) && !isKey(key) {
			return &ConvertError{"", fmt.Sprintf("%s cannot be used as a Go map key", Describe(k))}
		}
		if dst.MapIndex(key).IsValid() {
			return sameKey(k, t.Key())
		}
		dst.SetMapIndex(key, elem)
	}
	return nil
}

package value

import (
	"fmt"
	"math"
	"reflect"

	"github.com/google/uuid"
)

// ToGo converts a value to what Go programs handle best: a list to []any, a map to
// map[any]any, a set to SetLit, with their contents converted too. A map with keys that Go
// cannot hash stays a *Map, a record stays a *Record. Everything else is itself.
// The result shares no []byte with v.
func ToGo(v any) any {
	switch v := v.(type) {
	case []byte, *Record:
		return Detach(v)
	case ownedBytes:
		return []byte(v)
	case *List:
		out := make([]any, 0, v.Len())
		for e := range v.All() {
			out = append(out, ToGo(e))
		}
		return out
	case *Set:
		out := make(SetLit, 0, v.Len())
		for e := range v.All() {
			out = append(out, ToGo(e))
		}
		return out
	case *Map:
		out := make(map[any]any, v.Len())
		for k, e := range v.All() {
			if !hashable(k) {
				return Detach(v)
			}
			out[k] = ToGo(e)
		}
		return out
	}
	return v
}

// hashable reports whether k can be the key of a Go map and still mean the same.
func hashable(k any) bool {
	switch KindOf(k) {
	case KindBytes, KindList, KindSet, KindMap, KindRecord:
		return false
	}
	return true
}

// Into stores v where dst points, converted to the type that is there.
func Into(v any, dst any) error {
	r := reflect.ValueOf(dst)
	if r.Kind() != reflect.Pointer || r.IsNil() {
		return &ConvertError{"", fmt.Sprintf("the destination must be a non-nil pointer, but got %T", dst)}
	}
	return storePart(r.Elem(), v, r.Type(), 0)
}

// ToType converts v to a Go type, as the parameter of a function asks for it.
func ToType(v any, t reflect.Type) (reflect.Value, error) {
	out := reflect.New(t).Elem()
	err := store(out, v)
	return out, err
}

// ToParam converts v to the type of argument i of a function of type fn, which may be variadic.
func ToParam(v any, fn reflect.Type, i int) (reflect.Value, error) {
	if last := fn.NumIn() - 1; i >= last && fn.IsVariadic() {
		return toPart(v, fn.In(last).Elem(), fn.In(last), 0)
	}
	return toPart(v, fn.In(i), fn, i)
}

// IntoResult stores v in dst, which is result i of a function of type fn.
func IntoResult(v any, dst reflect.Value, fn reflect.Type, i int) error {
	return storePart(dst, v, fn, fn.NumIn()+i)
}

// toPart converts v to type t, which is part i of type owner. See DeclareInterfaces for the numbering of parts.
func toPart(v any, t, owner reflect.Type, i int) (reflect.Value, error) {
	out := reflect.New(t).Elem()
	err := storePart(out, v, owner, i)
	return out, err
}

// storePart stores v in dst, whose type is part i of type owner.
func storePart(dst reflect.Value, v any, owner reflect.Type, i int) error {
	if dst.Kind() == reflect.Interface {
		return storeInterface(dst, v, declaredInterface(owner, i))
	}
	return store(dst, v)
}

func misfit(v any, t reflect.Type) error {
	return &ConvertError{"", fmt.Sprintf("cannot convert %s to Go type %s", Describe(v), t)}
}

func store(dst reflect.Value, v any) error {
	t := dst.Type()
	if t.Kind() == reflect.Interface {
		return storeInterface(dst, v, nil)
	}
	if v != nil && reflect.TypeOf(v) == t {
		dst.Set(reflect.ValueOf(Detach(v)))
		return nil
	}
	if r, ok := v.(*Record); ok && r.t.binary && t.Kind() != reflect.Pointer {
		if done, err := storeBinary(dst, r); done {
			return err
		}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return storePointer(dst, v)
	case reflect.Bool:
		if b, ok := v.(bool); ok {
			dst.SetBool(b)
			return nil
		}
	case reflect.String:
		if s, ok := v.(string); ok {
			dst.SetString(s)
			return nil
		}
	case reflect.Slice:
		return storeSlice(dst, v)
	case reflect.Array:
		return storeArray(dst, v)
	case reflect.Map:
		return storeMap(dst, v)
	case reflect.Struct:
		return storeStruct(dst, v)
	default:
		return storeNumber(dst, v)
	}
	return misfit(v, t)
}

func storePointer(dst reflect.Value, v any) error {
	if v == nil {
		dst.SetZero()
		return nil
	}
	if pointee(dst.Type()) == nil {
		return misfit(v, dst.Type())
	}
	p := reflect.New(dst.Type().Elem())
	if err := storePart(p.Elem(), v, dst.Type(), 0); err != nil {
		return err
	}
	dst.Set(p)
	return nil
}

func storeNumber(dst reflect.Value, v any) error {
	t := dst.Type()
	switch {
	case dst.CanInt():
		if i, ok := v.(int64); ok && !dst.OverflowInt(i) {
			dst.SetInt(i)
			return nil
		}
	case dst.CanUint():
		if i, ok := v.(int64); ok && i >= 0 && !dst.OverflowUint(uint64(i)) {
			dst.SetUint(uint64(i))
			return nil
		}
	case dst.CanFloat():
		switch f := v.(type) {
		case float64:
			if !dst.OverflowFloat(f) {
				dst.SetFloat(f)
				return nil
			}
		case int64:
			if math.Abs(float64(f)) <= 1<<53 {
				dst.SetFloat(float64(f))
				return nil
			}
		}
	}
	if k := KindOf(v); k == KindLong && (dst.CanInt() || dst.CanUint() || dst.CanFloat()) ||
		k == KindDouble && dst.CanFloat() {
		return &ConvertError{"", fmt.Sprintf("cannot convert %s to Go type %s: %v is out of range", Describe(v), t, v)}
	}
	return misfit(v, t)
}

func storeSlice(dst reflect.Value, v any) error {
	t := dst.Type()
	switch c := v.(type) {
	case nil:
		dst.SetZero()
		return nil
	case ownedBytes:
		if t.Elem().Kind() == reflect.Uint8 {
			dst.SetBytes(c)
			return nil
		}
	case []byte:
		if t.Elem().Kind() == reflect.Uint8 {
			dst.SetBytes(append([]byte{}, c...))
			return nil
		}
	case *List, *Set:
		return storeElems(dst, Elements(c))
	}
	return misfit(v, t)
}

func storeElems(dst reflect.Value, es []any) error {
	out := reflect.MakeSlice(dst.Type(), len(es), len(es))
	for i, e := range es {
		if err := storePart(out.Index(i), e, dst.Type(), 0); err != nil {
			return within(fmt.Sprintf("[%d]", i), err)
		}
	}
	dst.Set(out)
	return nil
}

func storeArray(dst reflect.Value, v any) error {
	if u, ok := v.(uuid.UUID); ok && dst.Type().ConvertibleTo(reflect.TypeFor[uuid.UUID]()) {
		dst.Set(reflect.ValueOf(u).Convert(dst.Type()))
		return nil
	}
	if b, ok := v.([]byte); ok && len(b) == dst.Len() && dst.Type().Elem().Kind() == reflect.Uint8 {
		copy(dst.Bytes(), b)
		return nil
	}
	l, ok := v.(*List)
	if !ok || l.Len() != dst.Len() {
		return misfit(v, dst.Type())
	}
	for i := range dst.Len() {
		if err := storePart(dst.Index(i), l.At(i), dst.Type(), 0); err != nil {
			return within(fmt.Sprintf("[%d]", i), err)
		}
	}
	return nil
}

func storeMap(dst reflect.Value, v any) error {
	if v == nil {
		dst.SetZero()
		return nil
	}
	m, ok := v.(*Map)
	if r, isRecord := v.(*Record); isRecord {
		m, ok = r.Map(), true
	}
	if !ok {
		return misfit(v, dst.Type())
	}
	t := dst.Type()
	out := reflect.MakeMapWithSize(t, m.Len())
	for k, e := range m.All() {
		rk, err := toPart(k, t.Key(), t, 0)
		if !hashable(k) && !isKey(rk) {
			return &ConvertError{"", fmt.Sprintf("%s cannot be used as a Go map key", Describe(k))}
		}
		if err != nil {
			return within("["+Brief(k)+"]", err)
		}
		if out.MapIndex(rk).IsValid() {
			return sameKey(k, t.Key())
		}
		re, err := toPart(e, t.Elem(), t, 1)
		if err != nil {
			return within("["+Brief(k)+"]", err)
		}
		out.SetMapIndex(rk, re)
	}
	dst.Set(out)
	return nil
}

// sameKey is the error for a key that would replace another one's entry in a Go map with keys of type t.
func sameKey(k any, t reflect.Type) error {
	return &ConvertError{"", fmt.Sprintf("the key %s and another key become the same %s, so an entry would be lost: "+
		"use a key type that tells them apart", Brief(k), t)}
}

// isKey reports whether Bytes, a collection or a record became a Go value that a map compares by its contents.
func isKey(k reflect.Value) bool {
	if k.Kind() == reflect.Interface {
		k = k.Elem()
	}
	return (k.Kind() == reflect.Struct || k.Kind() == reflect.Array) && k.Comparable()
}

// storeStruct fills the fields that have a counterpart; the others keep what they hold.
func storeStruct(dst reflect.Value, v any) error {
	p := planOf(dst.Type())
	// A struct without exported fields, such as Record or time.Time, would silently stay empty.
	if r, ok := v.(*Record); p.allUnexported && v != nil && (!ok || r.t.Name != p.record.Name) {
		return misfit(v, dst.Type())
	}
	for i, f := range p.index {
		key := p.record.Fields[i]
		var e any
		var ok bool
		switch c := v.(type) {
		case *Record:
			e, ok = p.read(c, i)
		case *Map:
			e, ok = c.Get(key)
		default:
			return misfit(v, dst.Type())
		}
		if !ok {
			continue
		}
		if err := storePart(dst.Field(f), e, dst.Type(), f); err != nil {
			return within("."+key, err)
		}
	}
	return nil
}

package value

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// This file matches the keys of a map or a record with the fields of a struct, for a Decoder.

var keySeparators = strings.NewReplacer("-", "", "_", "", " ", "", "?", "")

// NamesField reports whether a key, such as "user-id", corresponds to a field, such as UserID.
func NamesField(key string, f reflect.StructField) bool {
	tag := f.Tag.Get("rama")
	name, _, _ := strings.Cut(tag, ",") // as in "name,omitempty"
	return tag != "" && key == tag ||
		strings.EqualFold(keySeparators.Replace(key), keySeparators.Replace(cmp.Or(name, f.Name)))
}

// mismatch is a value that has no key for any of the given fields of the struct type t.
type mismatch struct {
	t      reflect.Type
	fields []int
	v      *Map
}

func (d *decoding) decodeStruct(dst reflect.Value, v any, s Shape) error {
	t := dst.Type()
	plan := planOf(t)
	var declared []string // the keys that the value can have, if they are to be checked
	m, _ := v.(*Map)
	if s != nil {
		declared = s.Keys()
	}
	switch v := v.(type) {
	case *Record:
		onlyMarshaled := v.t.binary && len(v.vals) == 1
		if TypeOf(v) == plan.record || onlyMarshaled {
			return store(dst, v)
		}
		m = v.Map()
		if s != nil && v.t.Name != plan.record.Name {
			declared = v.t.Fields
		}
	case *List:
		if d.Lenient && v.Len() == t.NumField() {
			for i, e := range ElemsOf(v) {
				if err := d.part(settableField(dst, i), e, nil, t, i); err != nil {
					return within(fmt.Sprintf("[%d]", i), err)
				}
			}
			return nil
		}
	}
	fields := plan.index
	if d.Lenient {
		fields = slices.Concat(fields, plan.unexported)
	}
	switch {
	case t.NumField() == 0: // as in map[string]struct{}, which reads only the keys
		return nil
	case len(fields) == 0:
		return &ConvertError{"", fmt.Sprintf("cannot convert %s to Go type %s: %s", Describe(v), t,
			cmp.Or(plan.refusalReason, "the type has no exported fields"))}
	case m == nil:
		return misfit(v, t)
	}
	matches := len(declared) > 0
	for n, i := range fields {
		key, found, err := plan.keyFor(m, t, n, i)
		if err != nil {
			return err
		}
		if found {
			matches = true
			e, _ := m.Get(key)
			if err := d.part(settableField(dst, i), e, shapeAt(s, key), t, i); err != nil {
				return within("."+key, err)
			}
		} else if promoted := promotedEntries(m, t, i); promoted.Len() > 0 {
			matches = true
			if err := d.part(settableField(dst, i), promoted, s, t, i); err != nil {
				return err
			}
		} else if len(declared) > 0 && !namesAny(declared, t, i) {
			return &ConvertError{"", "the data has no field " + t.Field(i).Name + nearestKey(declared, t, i)}
		}
	}
	switch {
	case slices.Contains(d.matched, t):
	case matches:
		d.matched = append(d.matched, t)
	case m.Len() > 0 && !slices.ContainsFunc(d.mismatches, func(m mismatch) bool { return m.t == t }):
		d.mismatches = append(d.mismatches, mismatch{t, fields, m})
	}
	return nil
}

// promotedEntries returns the entries of m for the exported fields that t gets by embedding its field i.
func promotedEntries(m *Map, t reflect.Type, i int) *Map {
	out := EmptyMap
	if !t.Field(i).Anonymous {
		return out
	}
	for _, f := range reflect.VisibleFields(t) {
		isPromoted := len(f.Index) > 1 && f.Index[0] == i && f.IsExported()
		for k, v := range m.All() {
			if key, ok := k.(string); ok && isPromoted && NamesField(key, f) {
				out = out.Set(k, v)
			}
		}
	}
	return out
}

// settableField returns field i of a struct, even if the field is unexported.
func settableField(s reflect.Value, i int) reflect.Value {
	f := s.Field(i)
	if f.CanSet() {
		return f
	}
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}

// keyFor returns the key of m that fills field i of t, which is field n of the plan's record if it is exported. The
// field's own key comes first. Another spelling counts unless it is the key of another field.
func (p *structPlan) keyFor(m *Map, t reflect.Type, n, i int) (key string, found bool, err error) {
	own := p.record.Fields
	if n < len(own) {
		if _, ok := m.Get(own[n]); ok {
			return own[n], true, nil
		}
	}
	f := t.Field(i)
	for _, k := range stringKeys(m) {
		if !NamesField(k, f) || slices.Contains(own, k) {
			continue
		}
		if found {
			return "", false, &ConvertError{"", fmt.Sprintf("the keys %q and %q both match the field %s: choose one with "+
				"a tag such as `rama:%[1]q`", key, k, f.Name)}
		}
		key, found = k, true
	}
	return key, found, nil
}

func stringKeys(m *Map) (keys []string) {
	for k := range m.All() {
		if s, ok := k.(string); ok {
			keys = append(keys, s)
		}
	}
	return keys
}

// namesAny reports whether one of the keys corresponds to one of the given fields of t.
func namesAny(keys []string, t reflect.Type, fields ...int) bool {
	return slices.ContainsFunc(fields, func(i int) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return NamesField(key, t.Field(i)) })
	})
}

func (d *decoding) checkMismatches() error {
	for _, m := range d.mismatches {
		if slices.Contains(d.matched, m.t) {
			continue
		}
		var optional []string
		if d.OptionalKeys != nil {
			optional = d.OptionalKeys()
		}
		if namesAny(optional, m.t, m.fields...) {
			continue
		}
		return &ConvertError{"", fmt.Sprintf("no key of %s matches a field of Go type %s%s", Brief(m.v), m.t,
			nearestKey(append(stringKeys(m.v), optional...), m.t, m.fields...))}
	}
	return nil
}

// maxComparedKey bounds the cost of finding the nearest key. A longer key is data, not a name.
const maxComparedKey = 100

// nearestKey returns the end of an error message, which names the key that is most like one of the fields of t.
func nearestKey(keys []string, t reflect.Type, fields ...int) (advice string) {
	best := maxComparedKey
	for _, i := range fields {
		name := t.Field(i).Name
		for _, key := range keys {
			if len(key) > maxComparedKey {
				continue
			}
			if distance := near.Distance(strings.ToLower(name), strings.ToLower(key)); distance < best {
				best = distance
				advice = fmt.Sprintf("; the key nearest to %s is %q: to read it, rename the field or tag it `rama:%[2]q`",
					name, key)
			}
		}
	}
	return advice
}

package value

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// This file matches the keys of a map or a record with the fields of a struct, for a Decoder.

// LooseKey appends to b the form that all spellings of a key share. It has no separators and no lower-case letters.
func LooseKey(b, key []byte) []byte {
	for len(key) > 0 {
		r, size := utf8.DecodeRune(key)
		if key = key[size:]; r != '-' && r != '_' && r != ' ' && r != '?' {
			b = utf8.AppendRune(b, unicode.ToUpper(r))
		}
	}
	return b
}

// NamesField reports whether a key, such as "user-id", corresponds to a field, such as UserID.
func NamesField(key string, f reflect.StructField) bool {
	tag := f.Tag.Get("rama")
	name, _, _ := strings.Cut(tag, ",") // as in "name,omitempty"
	var a, b [32]byte
	return tag != "" && key == tag ||
		bytes.EqualFold(LooseKey(a[:0], []byte(key)), LooseKey(b[:0], []byte(cmp.Or(name, f.Name))))
}

// mismatch is a value that has no key for any of the given fields of the struct type t.
type mismatch struct {
	t      reflect.Type
	fields []int
	v      *Map
	// optional lists the keys that other values can have.
	optional []string
}

// Error builds the message only on demand, because a client may read such values in a loop.
func (m mismatch) Error() string {
	return fmt.Sprintf("no key of %s matches a field of Go type %s%s", Brief(m.v), m.t,
		nearestKey(append(stringKeys(m.v), m.optional...), m.t, m.fields...))
}

func (d *decoding) decodeStruct(dst place, v any, s Shape) error {
	t := dst.Type()
	plan := planOf(t)
	var possible []string // the keys that the value can have; nil if it can have any
	if s != nil {
		possible = s.Keys()
	}
	m, _ := v.(*Map)
	r, _ := v.(*Record)
	sameType := r != nil && TypeOf(r) == plan.record
	switch l, isList := v.(*List); {
	case r != nil && (sameType && d.Lenient || r.t.binary && len(r.vals) == 1):
		return store(dst.Value, v)
	case sameType:
	case r != nil && !d.Lenient:
		m, possible = r.Map(), append(append([]string{}, r.t.Fields...), possible...)
	case r != nil:
		m = r.Map()
		if s != nil && r.t.Name != plan.record.Name {
			possible = r.t.Fields
		}
	case isList && d.Lenient && l.Len() == t.NumField():
		for i, e := range ElemsOf(l) {
			if err := d.part(dst.field(i), e, nil, t, i); err != nil {
				return within(fmt.Sprintf("[%d]", i), err)
			}
		}
		return nil
	}
	fields := plan.index
	if d.Lenient {
		fields = slices.Concat(fields, plan.unexported)
	}
	switch {
	case t.NumField() == 0, len(fields) == 0 && sameType: // as in map[string]struct{}, which reads only the keys
		return nil
	case len(fields) == 0:
		return &ConvertError{"", fmt.Sprintf("cannot convert %s to Go type %s: %s", Describe(v), t,
			cmp.Or(plan.refusalReason, "the type has no exported fields"))}
	case m == nil && !sameType:
		return misfit(v, t)
	}
	checked := d.Lenient && len(possible) > 0
	matches := checked
	for n, i := range fields {
		var e any
		var found bool
		var err error
		if n < len(plan.index) && r != nil {
			e, found = plan.read(r, n)
		} else if n < len(plan.index) {
			e, found = m.Get(plan.record.Fields[n])
		}
		if found {
			key := plan.record.Fields[n]
			if err := d.part(dst.field(i), e, shapeAt(s, key), t, i); err != nil {
				return within("."+key, err)
			}
		} else if d.ownKeysOnly {
			continue
		} else if found, err = d.decodeLoosely(dst, i, m, s, possible); err != nil {
			return err
		} else if !found && checked && !namesAny(possible, t, i) {
			return &ConvertError{"", "the data has no field " + t.Field(i).Name + nearestKey(possible, t, i)}
		}
		matches = matches || found
	}
	switch {
	case slices.Contains(d.matched, t):
	case matches:
		d.matched = append(d.matched, t)
	case m.Len() > 0 && !slices.ContainsFunc(d.mismatches, func(m mismatch) bool { return m.t == t }):
		d.mismatches = append(d.mismatches, mismatch{t: t, fields: fields, v: m})
	}
	return nil
}

// decodeLoosely sets field i of a struct, whose own key m lacks, from another spelling or from the keys of promoted
// fields. It reports whether m has such keys. If they do not fit, they probably mean something else, and are ignored.
// The field is then reset as if they were missing, so that it does not keep a part of an earlier result.
func (d *decoding) decodeLoosely(dst place, i int, m *Map, s Shape, possible []string) (found bool, err error) {
	t, field, before := dst.Type(), dst.field(i), *d
	d.guessing = true
	key, found, err := planOf(t).looseKey(m, t, i)
	if found && err == nil {
		e, _ := m.Get(key)
		if err = d.part(field, e, shapeAt(s, key), t, i); err != nil {
			err = within("."+key, err)
		}
	} else if promoted := promotedEntries(m, t, i); !found && promoted.Len() > 0 {
		found, err = true, d.decodePromoted(field, promoted, s, possible, t, i)
	}
	d.guessing = before.guessing
	if err != nil {
		*d = before
		field.SetZero()
		err = d.doubt("ignored a key that resembles the field "+t.Field(i).Name, err)
	} else if found {
		return true, nil
	}
	if err == nil && field.old.IsValid() && !field.old.IsZero() {
		err = d.reset(field, s, possible, t, i)
	}
	return found, err
}

// reset clears field i of the type t, which the value lacks, if the value can have it.
func (d *decoding) reset(field place, s Shape, possible []string, t reflect.Type, i int) error {
	own, n := planOf(t).record.Fields, slices.Index(planOf(t).index, i)
	at := slices.IndexFunc(possible, func(key string) bool {
		return key == own[n] || NamesField(key, t.Field(i)) && !slices.Contains(own, key)
	})
	var inner Shape
	switch {
	case at >= 0:
		inner = shapeAt(s, possible[at])
	case possible != nil && len(promotedKeys(possible, t, i)) > 0:
		return d.decodePromoted(field, EmptyMap, s, possible, t, i)
	case possible != nil, field.Kind() == reflect.Func, field.Kind() == reflect.Chan:
		return nil
	}
	if field.Kind() == reflect.Struct {
		switch plan := planOf(field.Type()); {
		case plan.withBinary != nil && plan.refusalReason == "": // stored with its unexported fields
		case len(plan.index) == 0:
			return nil
		default:
			return d.decodeStruct(field, EmptyMap, inner)
		}
	}
	d.writes = append(d.writes, write{field.old, field.Value})
	return nil
}

// embeddedShape is the shape of a value, as seen from a struct that is embedded in the value's destination.
type embeddedShape struct {
	outer Shape
	keys  []string
}

func (s embeddedShape) Keys() []string   { return s.keys }
func (s embeddedShape) At(key any) Shape { return shapeAt(s.outer, key) }

// decodePromoted stores entries in the embedded field i of the type t.
func (d *decoding) decodePromoted(field place, entries *Map, s Shape, possible []string, t reflect.Type, i int) error {
	if possible != nil && !d.Lenient {
		s = embeddedShape{s, promotedKeys(possible, t, i)}
	}
	if field.old.Kind() == reflect.Pointer && !field.old.IsNil() {
		// Fill a copy, because the caller may have kept the pointer from an earlier result.
		t, i = field.Type(), 0
		field.Set(reflect.New(t.Elem()))
		field.Elem().Set(field.old.Elem())
		d.writes = append(d.writes, write{field.old, field.Value})
		field = place{reflect.New(t.Elem()).Elem(), field.Elem()}
	}
	return d.part(field, entries, s, t, i)
}

// promotedKeys returns the keys that name the exported fields that t gets by embedding its field i.
func promotedKeys(keys []string, t reflect.Type, i int) (promoted []string) {
	if !t.Field(i).Anonymous {
		return nil
	}
	for _, f := range reflect.VisibleFields(t) {
		for _, key := range keys {
			if len(f.Index) > 1 && f.Index[0] == i && f.IsExported() && NamesField(key, f) {
				promoted = append(promoted, key)
			}
		}
	}
	return promoted
}

// promotedEntries returns the entries of m that have promotedKeys.
func promotedEntries(m *Map, t reflect.Type, i int) *Map {
	out := EmptyMap
	if !t.Field(i).Anonymous {
		return out
	}
	for _, key := range promotedKeys(stringKeys(m), t, i) {
		v, _ := m.Get(key)
		out = out.Set(key, v)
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

// looseKey returns the key of m that is another spelling of field i of t, and is not the key of another field.
func (p *structPlan) looseKey(m *Map, t reflect.Type, i int) (key string, found bool, err error) {
	own := p.record.Fields
	f := t.Field(i)
	for _, k := range stringKeys(m) {
		if !NamesField(k, f) || slices.Contains(own, k) {
			continue
		}
		if found {
			return "", true, &ConvertError{"", fmt.Sprintf("the keys %q and %q both match the field %s: choose one with "+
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
		if d.OptionalKeys != nil {
			m.optional = d.OptionalKeys()
		}
		if namesAny(m.optional, m.t, m.fields...) {
			continue
		}
		if err := d.doubt("filled no field, which is right only if all are optional", m); err != nil {
			return &ConvertError{"", err.Error()}
		}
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

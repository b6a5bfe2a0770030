package value

import (
	"bytes"
	"encoding"
	"errors"
	"fmt"
	"reflect"
)

// BinaryField is the name of the record field that holds the output of a struct's MarshalBinary. It is added as the
// last field when the struct's exported fields do not capture all of the data.
const BinaryField = "@binary"

var (
	marshalerType   = reflect.TypeFor[encoding.BinaryMarshaler]()
	unmarshalerType = reflect.TypeFor[encoding.BinaryUnmarshaler]()
)

// hasBinaryMethods reports whether t has MarshalBinary and UnmarshalBinary, with value or pointer receivers.
func hasBinaryMethods(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(marshalerType) && p.Implements(unmarshalerType)
}

// MarshaledFields counts the unexported fields that give a record of the struct type t a BinaryField if they hold data.
// ok is false unless t has exported fields and the binary methods.
func MarshaledFields(t reflect.Type) (n int, ok bool) {
	p := planOf(t)
	if p.withBinary == nil || p.allUnexported {
		return 0, false
	}
	return p.countUnexported(t, map[reflect.Type]bool{}), true
}

// countUnexported counts the unexported fields of the plan's struct type t, and those of its exported fields.
func (p *structPlan) countUnexported(t reflect.Type, seen map[reflect.Type]bool) int {
	n := len(p.unexported)
	for _, f := range p.index {
		n += unexportedIn(t.Field(f).Type, seen)
	}
	return n
}

// unexportedIn counts the unexported fields inside t that only the MarshalBinary of an enclosing struct can preserve.
func unexportedIn(t reflect.Type, seen map[reflect.Type]bool) int {
	if seen[t] || hasBinaryMethods(t) {
		return 0
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Struct:
		if p := planOf(t); !p.allUnexported {
			return p.countUnexported(t, seen)
		}
	case reflect.Interface: // it can hold a struct with such a field
		return 1
	case reflect.Map:
		return unexportedIn(t.Key(), seen) + unexportedIn(t.Elem(), seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return unexportedIn(t.Elem(), seen)
	}
	return 0
}

// fromMarshaler converts a struct that has MarshalBinary and UnmarshalBinary methods to a record. The record holds the
// exported fields. If those fields do not capture all of the struct's data, the record also holds the marshaled bytes
// in BinaryField.
func fromMarshaler(r reflect.Value, p *structPlan, w walk) (any, error) {
	var incomplete []int
	vals := make([]any, len(p.index), len(p.index)+1)
	for i, f := range p.index {
		var lost bool
		var err error
		if vals[i], err = fromElem(r.Field(f), walk{w.depth + 1, &lost}); err != nil {
			return nil, within("."+p.record.Fields[i], err)
		}
		if lost {
			incomplete = append(incomplete, f)
		}
	}
	for _, f := range p.unexported {
		if !r.Field(f).IsZero() {
			incomplete = append(incomplete, f)
		}
	}
	if len(incomplete) == 0 {
		return NewRecord(p.record, vals...), nil
	}
	soleField := -1
	if len(incomplete) == 1 {
		soleField = incomplete[0]
	}
	data, ok, err := marshal(r, soleField)
	switch {
	case err != nil:
		return nil, err
	case ok:
		return NewRecord(p.withBinary, append(vals, data)...), nil
	case w.lost != nil:
		*w.lost = true
		return NewRecord(p.record, vals...), nil
	}
	return fromFields(r, p, w) // convert again, for the error that names the fields
}

// binaryInstead converts r to a record that holds only the output of MarshalBinary. It is the fallback after the normal
// conversion has failed with convertErr. If the fallback does not apply to r, it returns convertErr.
func binaryInstead(r reflect.Value, convertErr error) (any, error) {
	t := r.Type()
	var e *ConvertError
	if t.Name() == "" || !hasBinaryMethods(t) || errors.As(convertErr, &e) && e.Reason == tooDeepReason {
		return nil, convertErr
	}
	soleField := -1
	if t.Kind() == reflect.Struct {
		if planOf(t).refusalReason != "" {
			return nil, convertErr
		}
		if t.NumField() == 1 {
			soleField = 0
		}
	}
	data, ok, err := marshal(r, soleField)
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, convertErr
	}
	if err := clashError(t, claimName(t)); err != nil {
		return nil, err
	}
	Register(t)
	return NewRecord(RecordTypeOf(RecordName(t), BinaryField), data), nil
}

// marshal calls MarshalBinary on a copy of r.
//
// ok is false if the method seems to be inherited from an embedded field, because it would then ignore r's other
// fields. This is a guess: reflection cannot detect inherited methods.
//
// If only one field needs encoding, inheriting from that field is harmless. Pass its index as soleField, or else -1.
func marshal(r reflect.Value, soleField int) (data []byte, ok bool, err error) {
	t := r.Type()
	p := reflect.New(t)
	p.Elem().Set(r)
	var embedded []encoding.BinaryMarshaler
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		f := t.Field(i)
		if !f.Anonymous {
			continue
		}
		// Use reflect.NewAt, because the embedded field may have an unexported type, which reflect would not let us
		// access.
		part := reflect.NewAt(f.Type, p.Elem().Field(i).Addr().UnsafePointer())
		if k := f.Type.Kind(); k == reflect.Pointer || k == reflect.Interface {
			if part = part.Elem(); part.IsNil() && f.Type.Implements(marshalerType) {
				return nil, false, nil
			}
		} else if i == soleField {
			continue
		}
		if m, ok := part.Interface().(encoding.BinaryMarshaler); ok {
			embedded = append(embedded, m)
		}
	}
	if data, err = p.Interface().(encoding.BinaryMarshaler).MarshalBinary(); err != nil {
		return nil, false, &ConvertError{"", fmt.Sprintf("MarshalBinary of type %s failed: %v", t, err)}
	}
	data = append([]byte{}, data...)
	for _, m := range embedded {
		if own, err := m.MarshalBinary(); err == nil && bytes.Equal(own, data) {
			return nil, false, nil
		}
	}
	return data, true, nil
}

// storeBinary decodes the record r into dst with UnmarshalBinary. It returns done == false if the caller must copy r's
// ordinary fields instead, because dst lacks that method.
func storeBinary(dst reflect.Value, r *Record) (done bool, err error) {
	t := dst.Type()
	if !reflect.PointerTo(t).Implements(unmarshalerType) {
		if len(r.vals) > 1 || t.Kind() != reflect.Struct {
			return false, nil
		}
		return true, &ConvertError{"", fmt.Sprintf("cannot convert %s to Go type %s: the record was encoded by "+
			"MarshalBinary, and the type has no UnmarshalBinary method", Describe(r), t)}
	}
	last := r.At(len(r.vals) - 1) // At returns a copy, which UnmarshalBinary may keep
	data, ok := last.([]byte)
	if !ok {
		return true, within("."+BinaryField, misfit(last, reflect.TypeFor[[]byte]()))
	}
	p := reflect.New(t)
	// Allocate the map first, because an UnmarshalBinary with a value receiver cannot do so.
	if t.Kind() == reflect.Map {
		p.Elem().Set(reflect.MakeMap(t))
	}
	if err := p.Interface().(encoding.BinaryUnmarshaler).UnmarshalBinary(data); err != nil {
		return true, &ConvertError{"", fmt.Sprintf("UnmarshalBinary of type %s failed: %v", t, err)}
	}
	if t.Kind() == reflect.Struct {
		if err := storeChanged(p.Elem(), r); err != nil {
			return true, err
		}
	}
	dst.Set(p.Elem())
	return true, nil
}

// storeChanged copies each field of the record r to the struct dst, if the two values differ. It corrects dst after
// UnmarshalBinary, because the marshaled bytes may omit a field or hold an outdated value.
func storeChanged(dst reflect.Value, r *Record) error {
	p := planOf(dst.Type())
	for i, f := range p.index {
		key := p.record.Fields[i]
		want, ok := p.read(r, i)
		if !ok {
			continue
		}
		if have, err := fromElem(dst.Field(f), walk{lost: new(bool)}); err == nil && Equal(have, want) {
			continue
		}
		if err := storePart(dst.Field(f), want, dst.Type(), f); err != nil {
			return within("."+key, err)
		}
	}
	return nil
}

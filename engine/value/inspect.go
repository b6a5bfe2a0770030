package value

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
)

// Parts returns the elements of a List or the fields of a Record, or the entries of a Map or Set. It does not copy
// small collections, so the caller must not modify the result.
func Parts(v any) (elems []any, entries []Entry) {
	switch v := v.(type) {
	case *List:
		return ElemsOf(v), nil
	case *Record:
		return v.vals, nil
	case *Map:
		return nil, v.entries()
	case *Set:
		return nil, v.elems()
	}
	return nil, nil
}

// MayEncodeRecord quickly rules out that a result of Encode contains a record.
func MayEncodeRecord(encoded []byte) bool { return bytes.IndexByte(encoded, 0xc9) >= 0 }

// KeyMayEncodeRecord is MayEncodeRecord for results of AppendKey.
func KeyMayEncodeRecord(encoded []byte) bool { return bytes.IndexByte(encoded, keyRecord) >= 0 }

// Layout returns the record type of the struct type t, and the Go field of each record field. Unlike RecordTypeFor, it
// does not reserve the type's name.
func Layout(t reflect.Type) (*RecordType, []reflect.StructField) {
	p := planOf(t)
	fields := make([]reflect.StructField, len(p.index))
	for i, f := range p.index {
		fields[i] = t.Field(f)
	}
	return p.record, fields
}

// GoTypes returns the registered Go types that have a record name, newest first. The caller must not modify the result.
func GoTypes(name string) []reflect.Type { return registeredTypes(name) }

// RepeatedKey returns an error if two fields of the struct type t have the same key.
func RepeatedKey(t reflect.Type) error {
	p := planOf(t)
	second := slices.Index(p.repeated, 1)
	if second < 0 {
		return nil
	}
	key := p.record.Fields[second]
	return fmt.Errorf("the fields %s and %s of type %s have the same key, %q, so a path can reach only the first: give "+
		"%[2]s another key with a tag such as `rama:\"%[4]s2\"`", t.Field(p.index[p.record.Index(key)]).Name,
		t.Field(p.index[second]).Name, p.record.Short(), key)
}

// InterfaceAt describes t, which is part i of the type owner, if it is an interface with methods. Otherwise it returns
// nil. See DeclareInterfaces for the numbering of parts.
func InterfaceAt(t, owner reflect.Type, i int) *Interface {
	switch {
	case t.Kind() != reflect.Interface:
		return nil
	case t.NumMethod() > 0:
		return &Interface{Name: t.String(), compiled: t}
	}
	return declaredInterface(owner, i)
}

// Receives reports whether the records of the struct type t can be assigned to the interface.
func (in *Interface) Receives(t reflect.Type) bool {
	if in.compiled != nil {
		return reflect.PointerTo(t).Implements(in.compiled)
	}
	return slices.ContainsFunc(in.Types, func(i reflect.Type) bool { return derefType(i) == t })
}

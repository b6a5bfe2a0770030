package value

import (
	"bytes"
	"reflect"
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

// TakesInterface reports whether the first parameter of a function type is an interface with methods.
func TakesInterface(fn reflect.Type) bool {
	return fn.In(0).Kind() == reflect.Interface && (fn.In(0).NumMethod() > 0 || declaredInterface(fn, 0) != nil)
}

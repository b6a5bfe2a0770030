package pstate

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sort"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// SchemaKind is the sort of a schema.
type SchemaKind uint8

// The sorts of schemas.
const (
	ClassSchema SchemaKind = iota
	MapSchema
	SetSchema
	ListSchema
	FixedSchema
)

// Schema is the shape of a value. It is a tree that never changes after it was made.
type Schema struct {
	Kind SchemaKind
	// Class is the kind of value of a class; KindNone means any (Object).
	Class value.Kind
	// Record is the type of record that a class takes.
	Record *value.RecordType
	// Struct is the Go type of Record. It is nil in a schema that was read from storage.
	Struct reflect.Type
	// Key is the class of a map's keys; Elem the schema of a map's values, a set's or a
	// list's elements.
	Key, Elem *Schema
	// Fields are the keys of a schema of fixed keys, in order.
	Fields []Field

	Subindexed bool
	NoSize     bool

	// Migration, when given, makes values of this schema of those that stood here before.
	Migration *Migration
}

// Field is a key of a schema of fixed keys.
type Field struct {
	Key    string
	Schema *Schema
}

// Fixed makes a schema of fixed keys.
func Fixed(fields map[string]*Schema) *Schema {
	s := &Schema{Kind: FixedSchema}
	for k, v := range fields {
		s.Fields = append(s.Fields, Field{k, v})
	}
	sort.Slice(s.Fields, func(i, j int) bool { return s.Fields[i].Key < s.Fields[j].Key })
	return s
}

// Child returns the schema of the value under a key, or nil if it is not known. s may be nil.
func Child(s *Schema, key any) *Schema {
	if s == nil {
		return nil
	}
	for _, f := range s.Fields {
		if f.Key == key {
			return f.Schema
		}
	}
	return s.Elem
}

// Keys returns the keys of a schema of fixed keys, and nil for any other. s may be nil.
func Keys(s *Schema) (keys []string) {
	if s != nil {
		for _, f := range s.Fields {
			keys = append(keys, f.Key)
		}
	}
	return keys
}

// MayHave reports whether a text can be the name of a key somewhere in a value of the schema: it has that key, or
// says nothing of the keys there.
func (s *Schema) MayHave(key string) bool {
	if s == nil {
		return true
	}
	switch s.Kind {
	case ClassSchema:
		if s.Record != nil {
			return s.Record.Index(key) >= 0 || s.Struct != nil && typeMayHave(s.Struct, key, map[reflect.Type]bool{})
		}
		return s.Class == value.KindNone || s.Class == value.KindMap
	case FixedSchema:
		for _, f := range s.Fields {
			if f.Key == key || f.Schema.MayHave(key) {
				return true
			}
		}
		return false
	}
	return s.Elem.MayHave(key)
}

// typeMayHave is MayHave for a Go type. seen ends the search in a recursive type.
func typeMayHave(t reflect.Type, key string, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return typeMayHave(t.Elem(), key, seen)
	case reflect.Struct:
		record, fields := value.Layout(t)
		return record.Index(key) >= 0 ||
			slices.ContainsFunc(fields, func(f reflect.StructField) bool { return typeMayHave(f.Type, key, seen) })
	}
	return t.Kind() == reflect.Interface
}

// String prints the schema as a program writes it.
func (s *Schema) String() string {
	var b strings.Builder
	switch s.Kind {
	case ClassSchema:
		switch {
		case s.Record != nil:
			return "ClassOf(" + s.Record.Short() + "{})"
		case s.Class == value.KindNone:
			return "Object"
		}
		return s.Class.String()
	case MapSchema:
		fmt.Fprintf(&b, "MapSchema(%s, %s)", s.Key, s.Elem)
	case SetSchema:
		fmt.Fprintf(&b, "SetSchema(%s)", s.Elem)
	case ListSchema:
		fmt.Fprintf(&b, "ListSchema(%s)", s.Elem)
	case FixedSchema:
		b.WriteString("FixedKeys{")
		for i, f := range s.Fields {
			if i > 0 {
				b.WriteString(", ")
			}
			fmt.Fprintf(&b, "%q: %s", f.Key, f.Schema)
		}
		b.WriteString("}")
	}
	if s.Subindexed {
		b.WriteString(".Subindexed()")
	}
	if s.NoSize {
		b.WriteString(".WithoutSize()")
	}
	return b.String()
}

// field returns the schema of a fixed key, nil when there is none.
func (s *Schema) field(k any) *Schema {
	name, _ := k.(string)
	i := sort.Search(len(s.Fields), func(i int) bool { return s.Fields[i].Key >= name })
	if i < len(s.Fields) && s.Fields[i].Key == name {
		return s.Fields[i].Schema
	}
	return nil
}

// At returns the schema of what is at a key, nil where the schema has no such key.
func (s *Schema) At(key any) *Schema {
	switch s.Kind {
	case MapSchema:
		return s.Elem
	case FixedSchema:
		return s.field(key)
	}
	return nil
}

// Nested reports whether elements of the value have structures in them that are stored element by element.
func (s *Schema) Nested() bool {
	return slices.ContainsFunc(s.inner(), (*Schema).deep)
}

// deep reports whether there is a subindexed structure in the schema.
func (s *Schema) deep() bool {
	if s.Subindexed {
		return true
	}
	if s.Elem != nil && s.Elem.deep() {
		return true
	}
	for _, f := range s.Fields {
		if f.Schema.deep() {
			return true
		}
	}
	return false
}

// indexed reports whether a collection below the top is stored element by element. Besides the subindexed ones, these
// are the plain maps and lists that contain a subindexed structure: the keys of its rows include their keys.
func (s *Schema) indexed() bool { return s.Subindexed || s.Elem != nil && s.Elem.deep() }

// Validate returns what is wrong with a PState's schema.
func (s *Schema) Validate() error {
	if s == nil {
		return errNil
	}
	switch s.Kind {
	case SetSchema, ListSchema:
		return fmt.Errorf("the top-level schema of a PState must be a map, fixed keys or a class, not %s: nest it under a "+
			"key, or use the class List", s)
	}
	if s.Subindexed {
		return fmt.Errorf("the top level of a PState is always stored element by element: remove Subindexed from %s", s)
	}
	return s.validate()
}

var errNil = errors.New("a schema is nil: use a class, such as Object, or a collection schema")

func (s *Schema) validate() error {
	for _, inner := range s.inner() {
		if inner == nil {
			return errNil
		}
	}
	if s.Kind == MapSchema && s.Key.Kind != ClassSchema {
		return fmt.Errorf("the key schema of a map must be a class, not %s", s.Key)
	}
	if s.Kind == SetSchema && s.Elem.Kind != ClassSchema {
		return fmt.Errorf("the element schema of a set must be a class, not %s", s.Elem)
	}
	if s.NoSize && !s.Subindexed {
		return fmt.Errorf("WithoutSize applies only to subindexed structures: write Subindexed().WithoutSize()")
	}
	for _, inner := range s.inner() {
		if err := inner.validate(); err != nil {
			return err
		}
	}
	return nil
}

func (s *Schema) inner() []*Schema {
	var out []*Schema
	switch s.Kind {
	case MapSchema:
		out = append(out, s.Key, s.Elem)
	case SetSchema, ListSchema:
		out = append(out, s.Elem)
	}
	for _, f := range s.Fields {
		out = append(out, f.Schema)
	}
	return out
}

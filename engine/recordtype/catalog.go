package recordtype

import (
	"bytes"
	"encoding"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A Catalog describes the Go types of one version of a module. Its JSON encoding is stored.
type Catalog struct {
	// Structs is keyed by record name. Anonymous structs, and types that are local to functions, can share a name.
	Structs map[string][]*Struct `json:"structs,omitempty"`
	// Used holds the names of the types that the module's definition refers to. The program only declares the others.
	Used map[string]bool `json:"used,omitempty"`
	// Cases lists, for each depot, the types for which its sources have an On branch.
	Cases map[string][]string `json:"cases,omitempty"`
	// Complete is set if all of the program's types are known, which is not the case in a program that uses the library.
	Complete bool `json:"-"`
}

// Struct describes a Go type that becomes a record.
type Struct struct {
	Fields []Field `json:"fields,omitempty"`
	// Binary is set if the type has an UnmarshalBinary method.
	Binary bool `json:"binary,omitempty"`
}

// Field is a field of a Struct. Type is nil if it was not stored.
type Field struct {
	Key  string `json:"key"`
	Type *Type  `json:"type,omitempty"`
	name string // in Go
}

// Type describes the Go type of a field, or of a part of it.
type Type struct {
	// Go is the type as Go prints it, without pointers.
	Go string `json:"go"`
	// Kind is value.KindNone for a type that can hold any value.
	Kind value.Kind `json:"kind"`
	// Bits is the width of a number's magnitude, and Len is the length of an array plus 1.
	Bits     int   `json:"bits,omitempty"`
	Len      int   `json:"len,omitempty"`
	Unsigned bool  `json:"unsigned,omitempty"`
	Pointer  bool  `json:"pointer,omitempty"`
	Key      *Type `json:"key,omitempty"`
	Elem     *Type `json:"elem,omitempty"`
}

// anonymous is the record name of all unnamed struct types.
const anonymous = "struct"

// NewCatalog describes the types that a module uses, the types that its program declares, and the types inside these.
func NewCatalog(used, declared []reflect.Type) *Catalog {
	c := &Catalog{
		Structs: map[string][]*Struct{}, Used: map[string]bool{}, Cases: map[string][]string{}, Complete: declared != nil,
	}
	seen := map[reflect.Type]bool{}
	for _, t := range used {
		c.add(t, true, seen)
	}
	for _, t := range declared {
		c.add(t, false, seen)
	}
	return c
}

// isOpaque reports whether t belongs to the DSL or the engine, as *Record does.
func isOpaque(t reflect.Type) bool {
	const library = "github.com/ramaworkshop/ramaworkshop/"
	return t.Kind() == reflect.Struct && (t.PkgPath() == library+"rama" || t.PkgPath() == library+"engine/value")
}

func (c *Catalog) add(t reflect.Type, used bool, seen map[reflect.Type]bool) {
	if t == nil || seen[t] || isOpaque(t) {
		return
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Map:
		c.add(t.Key(), used, seen)
		fallthrough
	case reflect.Pointer, reflect.Slice, reflect.Array:
		c.add(t.Elem(), used, seen)
	case reflect.Func:
		for _, p := range slices.Concat(slices.Collect(t.Ins()), slices.Collect(t.Outs())) {
			c.add(p, used, seen)
		}
	case reflect.Struct:
		r, fields := value.Layout(t)
		if used || !c.Used[r.Name] || r.Name == anonymous {
			c.Structs[r.Name] = append(c.Structs[r.Name], structOf(t))
		}
		if used {
			c.Used[r.Name] = true
		}
		for _, f := range fields {
			c.add(f.Type, used, seen)
		}
	}
}

// Equal reports whether two catalogs describe the same types.
func (c *Catalog) Equal(other *Catalog) bool {
	a, _ := json.Marshal(c) // plain fields cannot fail to encode
	b, _ := json.Marshal(other)
	return bytes.Equal(a, b)
}

// AddUntyped describes a record type whose fields are known only by their keys.
func (c *Catalog) AddUntyped(r *value.RecordType) {
	s := &Struct{}
	for _, key := range r.Fields {
		s.Fields = append(s.Fields, Field{Key: key})
	}
	c.Structs[r.Name], c.Used[r.Name] = append(c.Structs[r.Name], s), true
}

var structs sync.Map // reflect.Type → *Struct

func structOf(t reflect.Type) *Struct {
	if s, ok := structs.Load(t); ok {
		return s.(*Struct)
	}
	r, fields := value.Layout(t)
	s := &Struct{Binary: reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.BinaryUnmarshaler]())}
	for i, f := range fields {
		s.Fields = append(s.Fields, Field{r.Fields[i], typeOf(f.Type, 2*maxPath), f.Name})
	}
	structs.Store(t, s)
	return s
}

// typeOf describes t to a limited depth, because a type such as "type T []T" has no end.
func typeOf(t reflect.Type, depth int) *Type {
	out := &Type{Go: t.String(), Kind: value.KindNone}
	switch k := t.Kind(); {
	case depth == 0 || isOpaque(t):
	case k == reflect.Pointer:
		out = typeOf(t.Elem(), depth-1)
		out.Pointer = true
	case t == reflect.TypeFor[uuid.UUID]():
		out.Kind = value.KindUUID
	case k == reflect.Bool:
		out.Kind = value.KindBool
	case k >= reflect.Int && k <= reflect.Int64:
		out.Kind, out.Bits = value.KindLong, t.Bits()-1
	case k >= reflect.Uint && k <= reflect.Uintptr:
		out.Kind, out.Bits, out.Unsigned = value.KindLong, t.Bits(), true
	case k == reflect.Float32:
		out.Kind, out.Bits = value.KindDouble, 24
	case k == reflect.Float64:
		out.Kind, out.Bits = value.KindDouble, 53
	case k == reflect.String:
		out.Kind = value.KindString
	case k == reflect.Slice || k == reflect.Array:
		out.Kind, out.Elem = value.KindList, typeOf(t.Elem(), depth-1)
		if t == reflect.TypeFor[value.SetLit]() {
			out.Kind = value.KindSet
		} else if t.Elem().Kind() == reflect.Uint8 {
			out.Kind = value.KindBytes
		}
		if k == reflect.Array {
			out.Len = t.Len() + 1
		}
	case k == reflect.Map:
		out.Kind, out.Key, out.Elem = value.KindMap, typeOf(t.Key(), depth-1), typeOf(t.Elem(), depth-1)
	case k == reflect.Struct:
		r, _ := value.Layout(t)
		out.Kind, out.Go = value.KindRecord, r.Name
	}
	return out
}

// field returns the field that has a key, or nil.
func (s *Struct) field(key string) *Field {
	if i := slices.IndexFunc(s.Fields, func(f Field) bool { return f.Key == key }); i >= 0 {
		return &s.Fields[i]
	}
	return nil
}

func (s *Struct) keys() (keys []string) {
	for _, f := range s.Fields {
		keys = append(keys, f.Key)
	}
	return keys
}

// has reports whether the struct can restore a record's field.
func (s *Struct) has(key string) bool {
	return s.field(key) != nil || key == value.BinaryField && s.Binary
}

// hasAll reports whether the struct can restore every field of a record type.
func (s *Struct) hasAll(r *value.RecordType) bool {
	return !slices.ContainsFunc(r.Fields, func(key string) bool { return !s.has(key) })
}

// typeAt returns the Go type at the place that a fact is about. It returns nil if the type is unknown, or if the place
// does not exist. In the second case, the fact about an enclosing value does not fit.
func (s *Struct) typeAt(f Fact) *Type {
	field := s.field(f.Field)
	if field == nil {
		return nil
	}
	t := field.Type
	for _, step := range f.Path {
		switch {
		case t == nil:
		case step == toKey:
			t = t.Key
		default:
			t = t.Elem
		}
	}
	return t
}

// holds reports whether the values of a fact can be converted to t without loss. If exact is set, converting them back
// must also give the same kind.
func (t *Type) holds(f Fact, exact bool) bool {
	switch {
	case t == nil || t.Kind == value.KindNone || f.Kind == value.KindNone:
		return true
	case f.Kind == value.KindNil:
		return t.Pointer || !exact && t.Elem != nil && t.Len == 0
	case f.Kind == value.KindLong:
		return (t.Kind == f.Kind || t.Kind == value.KindDouble && !exact) && widths[f.Size/2] <= t.Bits &&
			!(t.Unsigned && f.Size%2 == 1)
	case f.Kind == value.KindDouble:
		return t.Kind == f.Kind && (f.Size == 0 || t.Bits == 53)
	case f.Kind == value.KindSet && t.Kind == value.KindList:
		return !exact
	case f.Inner != nil:
		return t.Go == f.Inner.Name
	}
	return t.Kind == f.Kind
}

// short returns a record name without its package.
func short(name string) string { return (&value.RecordType{Name: name}).Short() }

func signature(name string, keys []string) string {
	return short(name) + "{" + strings.Join(keys, ", ") + "}"
}

// Differences lists the types whose fields differ from those in an older catalog, which may be nil.
func (c *Catalog) Differences(old *Catalog) (out []Problem) {
	text := func(s *Struct) string {
		var fields []string
		for _, f := range s.Fields {
			pointer := ""
			if f.Type.Pointer {
				pointer = "*"
			}
			fields = append(fields, f.Key+" "+pointer+f.Type.Go)
		}
		return signature("", fields)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Structs)) {
		if old != nil && len(old.Structs[name]) == 1 && len(c.Structs[name]) == 1 {
			if was, want := text(old.Structs[name][0]), text(c.Structs[name][0]); was != want {
				out = append(out, Problem{Change: short(name), Was: was, Want: want})
			}
		}
	}
	return out
}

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
	// Format is 0 in a catalog of v0.5.0, which describes neither interfaces nor bodies.
	Format int `json:"format,omitempty"`
	// Structs is keyed by record name. Anonymous structs, and types that are local to functions, can share a name.
	Structs map[string][]*Struct `json:"structs,omitempty"`
	// Used holds the names of the types that the module's definition refers to. The program only declares the others.
	Used map[string]bool `json:"used,omitempty"`
	// Cases lists, for each depot, the types for which its sources have an On branch.
	Cases map[string][]string `json:"cases,omitempty"`
	// Interfaces lists, for each interface with methods, the structs that implement it.
	Interfaces map[string][]string `json:"interfaces,omitempty"`
	// Bodies describes where the module uses its types.
	Bodies []*Body `json:"bodies,omitempty"`
	// Grouped holds the objects of the bodies that group values or collect them in sets.
	Grouped map[string]bool `json:"grouped,omitempty"`
	// Marshaled counts, for each struct that has exported fields and the binary methods, the unexported fields that
	// distinguish its keys. It is empty in a catalog of v0.12.0 or earlier, where those fields were not part of a key.
	Marshaled map[string]int `json:"marshaled,omitempty"`
	// Complete is set if all of the program's types are known, which is not the case in a program that uses the library.
	Complete bool `json:"-"`

	// unchecked is set by NoteUnchecked.
	unchecked map[string]bool
	// The Go types that are described. A stored catalog has none.
	types      []reflect.Type
	interfaces map[string]*value.Interface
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
	// Interface is the name of an interface with methods, and Struct describes an anonymous struct.
	Interface string  `json:"interface,omitempty"`
	Struct    *Struct `json:"struct,omitempty"`
}

// anonymous is the record name of all unnamed struct types.
const anonymous = "struct"

// NewCatalog describes the types that a module uses, the types that its program declares, and the types inside these.
func NewCatalog(used, declared []reflect.Type) *Catalog {
	c := &Catalog{
		Format: 1, Structs: map[string][]*Struct{}, Used: map[string]bool{}, Cases: map[string][]string{},
		Interfaces: map[string][]string{}, Complete: declared != nil, interfaces: map[string]*value.Interface{},
		Marshaled: map[string]int{},
	}
	seen := map[reflect.Type]bool{}
	for _, t := range used {
		c.add(t, true, seen)
	}
	for _, t := range declared {
		c.add(t, false, seen)
	}
	for name, in := range c.interfaces {
		for _, t := range c.types {
			if in.Receives(t) {
				c.Interfaces[name] = append(c.Interfaces[name], value.RecordName(t))
			}
		}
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
	add := func(part reflect.Type, i int) {
		if in := value.InterfaceAt(part, t, i); in != nil && c.interfaces[in.Name] == nil {
			c.interfaces[in.Name] = in
		}
		c.add(part, used, seen)
	}
	switch t.Kind() {
	case reflect.Map:
		add(t.Key(), 0)
		add(t.Elem(), 1)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		add(t.Elem(), 0)
	case reflect.Func:
		for i, p := range slices.Concat(slices.Collect(t.Ins()), slices.Collect(t.Outs())) {
			add(p, i)
		}
	case reflect.Struct:
		r, fields := value.Layout(t)
		c.Structs[r.Name], c.types = append(c.Structs[r.Name], structOf(t)), append(c.types, t)
		if used {
			c.Used[r.Name] = true
		}
		if n, ok := value.MarshaledFields(t); ok {
			c.Marshaled[r.Name] = max(n, c.Marshaled[r.Name]) // local types can share a name
		}
		for _, f := range fields {
			add(f.Type, f.Index[0])
		}
	}
}

// Equal reports whether a stored catalog describes the same code as another one.
func (c *Catalog) Equal(other *Catalog) bool {
	if c.Format == 0 { // compare what both formats describe
		for name, structs := range c.Structs {
			if len(subtract(structs, other.Structs[name])) > 0 {
				return false
			}
		}
		return maps.Equal(c.Used, other.Used) && maps.EqualFunc(c.Cases, other.Cases, slices.Equal)
	}
	own := *c
	own.Grouped = other.Grouped // earlier releases did not record it
	a, _ := json.Marshal(own)   // plain fields cannot fail to encode
	b, _ := json.Marshal(other)
	return bytes.Equal(a, b)
}

// WithFields returns the given names of types, and those of all types inside their fields.
func (c *Catalog) WithFields(names map[string]bool) map[string]bool {
	out := map[string]bool{}
	var add func(t *Type)
	add = func(t *Type) {
		switch {
		case t == nil:
		case t.Kind != value.KindRecord:
			add(t.Key)
			add(t.Elem)
		case t.Go != anonymous && !out[t.Go]:
			out[t.Go] = true
			for _, s := range c.Structs[t.Go] {
				for _, f := range s.Fields {
					add(f.Type)
				}
			}
		}
	}
	for name := range names {
		add(&Type{Kind: value.KindRecord, Go: name})
		out[name] = true
	}
	return out
}

// GoTypes returns the named structs by record name. It omits those that share a name.
func (c *Catalog) GoTypes() map[string][]reflect.Type {
	out := map[string][]reflect.Type{}
	for _, t := range c.types {
		if name := value.RecordName(t); name != anonymous && len(c.Structs[name]) == 1 {
			out[name] = []reflect.Type{t}
		}
	}
	return out
}

// AllGoTypes returns the structs that the catalog describes. The caller must not modify the result.
func (c *Catalog) AllGoTypes() []reflect.Type { return c.types }

// RepeatedKeys returns an error for each struct that has two fields with one key, unless the older catalog has the same
// struct.
func (c *Catalog) RepeatedKeys(old *Catalog) (errs []error) {
	for _, t := range c.types {
		if err := value.RepeatedKey(t); err != nil &&
			len(subtract([]*Struct{structOf(t)}, old.Structs[value.RecordName(t)])) > 0 {
			errs = append(errs, err)
		}
	}
	return errs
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
		s.Fields = append(s.Fields, Field{r.Fields[i], typeOf(f.Type, t, f.Index[0], 2*maxPath), f.Name})
	}
	structs.Store(t, s)
	return s
}

// typeOf describes t, which is part i of the type owner. The depth is limited, because a type such as "type T []T" has
// no end.
func typeOf(t, owner reflect.Type, i, depth int) *Type {
	out := &Type{Go: t.String(), Kind: value.KindNone}
	switch k := t.Kind(); {
	case depth == 0 || isOpaque(t):
	case k == reflect.Pointer:
		out = typeOf(t.Elem(), t, 0, depth-1)
		out.Pointer = true
	case t == reflect.TypeFor[uuid.UUID]():
		out.Kind = value.KindUUID
	case k == reflect.Interface:
		if in := value.InterfaceAt(t, owner, i); in != nil {
			out.Interface = in.Name
		}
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
		out.Kind, out.Elem = value.KindList, typeOf(t.Elem(), t, 0, depth-1)
		if t == reflect.TypeFor[value.SetLit]() {
			out.Kind = value.KindSet
		} else if t.Elem().Kind() == reflect.Uint8 {
			out.Kind = value.KindBytes
		}
		if k == reflect.Array {
			out.Len = t.Len() + 1
		}
	case k == reflect.Map:
		out.Kind, out.Key, out.Elem = value.KindMap, typeOf(t.Key(), t, 0, depth-1), typeOf(t.Elem(), t, 1, depth-1)
	case k == reflect.Struct:
		r, _ := value.Layout(t)
		out.Kind, out.Go = value.KindRecord, r.Name
		if r.Name == anonymous {
			out.Struct = structOf(t)
		}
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

// isUntyped reports whether the struct was described by AddUntyped.
func (s *Struct) isUntyped() bool {
	return slices.ContainsFunc(s.Fields, func(f Field) bool { return f.Type == nil })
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
	if s == nil || s.field(f.Field) == nil {
		return nil
	}
	t := s.field(f.Field).Type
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
func (c *Catalog) holds(t *Type, f Fact, exact bool) bool {
	switch {
	case t == nil || f.Kind == value.KindNone:
		return true
	case t.Interface != "": // only a record keeps its Go type, and thereby its methods
		return f.Kind == value.KindNil || f.Inner != nil && c.implements(f.Inner.Name, t.Interface)
	case t.Kind == value.KindNone:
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

// implements reports whether the records of a name can be assigned to an interface.
func (c *Catalog) implements(record, iface string) bool {
	if in := c.interfaces[iface]; in != nil && !c.Complete && c.Structs[record] == nil {
		return slices.ContainsFunc(value.GoTypes(record), in.Receives)
	}
	return slices.Contains(c.Interfaces[iface], record)
}

// short returns a record name without its package.
func short(name string) string { return (&value.RecordType{Name: name}).Short() }

func signature(name string, keys []string) string {
	return short(name) + "{" + strings.Join(keys, ", ") + "}"
}

// String returns the keys and types of the fields, in a form that does not depend on the catalog's format.
func (s *Struct) String() string {
	var fields []string
	for _, f := range s.Fields {
		switch {
		case f.Type == nil:
			fields = append(fields, f.Key)
		case f.Type.Pointer:
			fields = append(fields, f.Key+" *"+f.Type.Go)
		default:
			fields = append(fields, f.Key+" "+f.Type.Go)
		}
	}
	return signature("", fields)
}

// Differences lists the types whose fields differ from those in an older catalog, which may be nil.
func (c *Catalog) Differences(old *Catalog) (out []Problem) {
	for _, name := range slices.Sorted(maps.Keys(c.Structs)) {
		if old != nil && len(old.Structs[name]) == 1 && len(c.Structs[name]) == 1 {
			if was, want := old.Structs[name][0].String(), c.Structs[name][0].String(); was != want {
				out = append(out, Problem{Change: short(name), Was: was, Want: want})
			}
		}
	}
	return out
}

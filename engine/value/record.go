package value

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// RecordType is the shape of a record: its type's name, package-qualified, and its fields in
// order of declaration. Types are interned: equal name and fields, equal pointer.
type RecordType struct {
	Name   string
	Fields []string

	head  []byte        // the encoded name and fields, a prefix of every encoded record
	flats [4]recordMore // those of records of this type in which few collections nest

	forms *forms
	// public is the copy that Record.Type returns.
	public *RecordType
	// binary reports whether the last field is BinaryField.
	binary bool
	// unkeyed is the number of trailing fields that AppendKey omits: 1 if BinaryField follows other fields, and 0
	// otherwise. The omission is part of the storage format, because it determines the hashes of stored data.
	unkeyed int
}

// recordMore is what a record knows besides its fields; see listMore.
type recordMore struct {
	*RecordType
	levels int
	bytes  bool // see holdsBytes
}

// more returns the recordMore of a record in which at most so many collections nest.
func (t *RecordType) more(levels int) *recordMore {
	if levels < len(t.flats) {
		return &t.flats[levels]
	}
	return &recordMore{RecordType: t, levels: levels}
}

// holding returns m, marked as holding Bytes if bytes is true.
func (m *recordMore) holding(bytes bool) *recordMore {
	if bytes {
		return &recordMore{m.RecordType, m.levels, true}
	}
	return m
}

var recordTypes sync.Map // string(head) → *RecordType

// RecordTypeOf returns the record type of that name and those fields.
func RecordTypeOf(name string, fields ...string) *RecordType {
	head := appendRecordHead(nil, name, fields)
	if t, ok := recordTypes.Load(string(head)); ok {
		return t.(*RecordType)
	}
	ofName, _ := formsByName.LoadOrStore(name, &forms{})
	t := &RecordType{Name: name, Fields: slices.Clone(fields), head: head, forms: ofName.(*forms)}
	for i := range t.flats {
		t.flats[i] = recordMore{RecordType: t, levels: i}
	}
	t.binary = len(fields) > 0 && fields[len(fields)-1] == BinaryField
	if t.binary && len(fields) > 1 {
		t.unkeyed = 1
	}
	public := *t
	public.Fields = slices.Clone(fields)
	t.public = &public
	return t.join()
}

// Short returns the type's name without its package, and without those of its arguments.
func (t *RecordType) Short() string {
	if !strings.Contains(t.Name, "[") {
		return t.Name[strings.LastIndexByte(t.Name, '.')+1:]
	}
	return packages.ReplaceAllString(t.Name, "")
}

// One returns Short with its article: a MoveTodo, an AddTodo.
func (t *RecordType) One() string {
	name := t.Short()
	if strings.IndexAny(name, "AEIOaeio") == 0 {
		return "an " + name
	}
	return "a " + name
}

var packages = regexp.MustCompile(`[^][*,\s]*\.`)

// Index returns the place of a field, -1 when there is none of that name.
func (t *RecordType) Index(field string) int { return slices.Index(t.Fields, field) }

// Record is an immutable record: what a struct of a Go program becomes in the engine.
type Record struct {
	t    *recordMore
	vals []any
}

// NewRecord makes a record; vals are its fields in order, and are taken over.
func NewRecord(t *RecordType, vals ...any) *Record {
	return &Record{t.more(levelsAround(1, vals)).holding(anyHoldsBytes(vals)), vals}
}

// Type describes the record's type. Records of one type return the same pointer. The engine does not read the result,
// so changing it affects no record.
func (r *Record) Type() *RecordType { return r.t.public }

// TypeOf returns the interned type of a record, which must not be changed. It is not a method, because a program can
// call the methods of a Record.
func TypeOf(r *Record) *RecordType { return r.t.RecordType }

// TypeName returns the name of the record's type without its package.
func (r *Record) TypeName() string { return r.t.Short() }

// Get returns the value of a field, nil when there is no such field.
func (r *Record) Get(field string) any {
	v, _ := r.Field(field)
	return v
}

// Lacks is told when a program asks a record for a key that its type cannot have, at a place of the program, "" when
// that is not known; nil where nobody asks.
var Lacks func(at string, t *RecordType, key string)

// Asked is Get for who asks on behalf of a program.
func Asked(r *Record, at, field string) any {
	i := r.t.Index(field)
	if i >= 0 {
		return r.vals[i]
	}
	if Lacks != nil {
		Lacks(at, r.t.RecordType, field)
	}
	return nil
}

// Field returns the value of a field, and whether there is such a field.
func (r *Record) Field(field string) (any, bool) {
	v, ok := r.field(field)
	return copyBytes(v), ok
}

// field is Field without the copy.
func (r *Record) field(field string) (any, bool) {
	if i := r.t.Index(field); i >= 0 {
		return r.vals[i], true
	}
	return nil, false
}

// At returns the value of the i-th field.
func (r *Record) At(i int) any { return copyBytes(r.vals[i]) }

// SetAt returns the record with v as its i-th field.
func (r *Record) SetAt(i int, v any) *Record {
	vals := slices.Clone(r.vals)
	vals[i] = copyBytes(v)
	// A program may pass any Go value. The mark makes From visit the field and convert it.
	bytes := r.t.bytes || holdsBytes(v) || KindOf(v) == KindNone
	return &Record{r.t.more(max(r.t.levels, 1+levelsOf(v))).holding(bytes), vals}
}

// Map returns the record's fields as a map.
func (r *Record) Map() *Map {
	es := make([]Entry, len(r.vals))
	for i, v := range r.vals {
		es[i] = Entry{r.t.Fields[i], v}
	}
	return NewMap(es...)
}

// As fills the struct, or whatever else, that dst points to. A field of the struct without a
// field in the record keeps its value.
func (r *Record) As(dst any) error {
	err := Into(r, dst)
	// Only a Decoder reads a list or a set as a map[T]bool. Like Into, it must accept a struct that matches no key.
	if err != nil && (Decoder{ownKeysOnly: true, Doubt: func(string, error) {}}).Decode(r, dst) == nil {
		return nil
	}
	return err
}

// String prints the record in order of declaration.
func (r *Record) String() string { return String(r) }

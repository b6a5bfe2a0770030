package value

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
)

func fromStruct(r reflect.Value, w walk) (any, error) {
	p := planOf(r.Type())
	switch {
	case p.refusalReason != "":
		return nil, &ConvertError{"", p.refusalReason}
	case p.allUnexported:
		return nil, &ConvertError{"", p.unexportedReason}
	}
	if err := clashError(r.Type(), p.claim()); err != nil {
		return nil, err
	}
	if p.repeated != nil {
		warnRepeated(r.Type(), p)
	}
	if p.withBinary != nil {
		return fromMarshaler(r, p, w)
	}
	return fromFields(r, p, w)
}

// fromFields converts a struct to a record of its exported fields. If an unexported field holds data, it sets *w.lost
// if the caller supplied that pointer, and otherwise fails.
func fromFields(r reflect.Value, p *structPlan, w walk) (any, error) {
	vals := make([]any, len(p.index))
	for i, f := range p.index {
		var err error
		if vals[i], err = fromElem(r.Field(f), w.deeper()); err != nil {
			return nil, within("."+p.record.Fields[i], err)
		}
	}
	switch {
	case !slices.ContainsFunc(p.unexported, func(f int) bool { return !r.Field(f).IsZero() }):
	case w.lost != nil:
		*w.lost = true
	default:
		return nil, unexportedError(r, p)
	}
	return NewRecord(p.record, vals...), nil
}

const unexportedPrefix = "the unexported fields of type "

// LosesFields reports whether a conversion has failed because a struct has data in unexported fields.
func LosesFields(err error) bool {
	e, ok := errors.AsType[*ConvertError](err)
	return ok && strings.HasPrefix(e.Reason, unexportedPrefix)
}

// unexportedError returns the error for a struct that has data in unexported fields.
func unexportedError(r reflect.Value, p *structPlan) error {
	t := r.Type()
	var names []string
	for _, f := range p.unexported {
		if !r.Field(f).IsZero() {
			names = append(names, t.Field(f).Name)
		}
	}
	methods := "give the type its own MarshalBinary and UnmarshalBinary methods"
	if ptr := reflect.PointerTo(t); ptr.Implements(marshalerType) && !ptr.Implements(unmarshalerType) {
		methods = "add an UnmarshalBinary method to go with MarshalBinary"
	}
	name := p.record.Short()
	if isImported(p.record) {
		name = p.record.Name
	}
	change := "export them, " + methods + ", or tag them `rama:\"-\"` to drop them"
	return &ConvertError{"", fmt.Sprintf(unexportedPrefix+"%s (%s) hold data that a record would lose: %s",
		name, strings.Join(names, ", "), suggestFix(p.record, change))}
}

// structPlan describes how a struct type is converted to a record. Field i of the record is field index[i] of the
// struct.
type structPlan struct {
	record *RecordType
	index  []int
	// repeated is nil unless several fields have one key. It then holds, for each field of the record, the number of
	// earlier fields with its key.
	repeated []int
	// unexported holds the indexes of the unexported fields, except for fields named _ or tagged `rama:"-"`.
	unexported []int
	// A struct with MarshalBinary and UnmarshalBinary methods can store its marshaled bytes in an extra field,
	// BinaryField. withBinary is the record type that includes this field. It is nil for other structs.
	withBinary *RecordType
	// allUnexported is true if the struct has fields, but none is exported. unexportedReason is the error message for
	// such a struct.
	allUnexported    bool
	unexportedReason string
	// refusalReason, if not empty, is the reason why the type cannot be used as a value.
	refusalReason string
	// claim reserves this type's record name, and returns an error if the name is taken. Later calls return the result
	// of the first call.
	claim func() error
}

var structPlans sync.Map // reflect.Type → *structPlan

func init() {
	Refuse(reflect.TypeFor[time.Time](), "a time.Time cannot be used as a value: store t.UnixMilli() as a Long, and "+
		"convert it back with time.UnixMilli(n)")
}

// Refuse forbids using the struct type t as a value. Converting such a struct then fails with the given message.
func Refuse(t reflect.Type, message string) {
	p := *planOf(t)
	p.refusalReason = message
	structPlans.Store(t, &p)
}

func planOf(t reflect.Type) *structPlan {
	if p, ok := structPlans.Load(t); ok {
		return p.(*structPlan)
	}
	var fields []string
	p := &structPlan{allUnexported: t.NumField() > 0, claim: sync.OnceValue(func() error { return claimName(t) })}
	for i := range t.NumField() {
		f := t.Field(i)
		_, interpreted := f.Tag.Lookup(hiddenTag)
		exported := f.IsExported() && !interpreted
		p.allUnexported = p.allUnexported && !exported
		switch key := f.Tag.Get("rama"); {
		case key == "-" || f.Name == "_":
		case !exported:
			p.unexported = append(p.unexported, i)
		case key == "":
			fields, p.index = append(fields, FieldKey(f.Name)), append(p.index, i)
		default:
			fields, p.index = append(fields, key), append(p.index, i)
		}
	}
	for i, key := range fields {
		if n := count(fields[:i], key); n > 0 {
			if p.repeated == nil {
				p.repeated = make([]int, len(fields))
			}
			p.repeated[i] = n
		}
	}
	p.record = RecordTypeOf(RecordName(t), fields...)
	if hasBinaryMethods(t) {
		p.withBinary = RecordTypeOf(p.record.Name, append(fields, BinaryField)...)
	}
	if p.allUnexported {
		p.unexportedReason = fmt.Sprintf("type %s has no exported fields, so none of its data would be stored: %s",
			p.record.Name, suggestFix(p.record, "start the field names with a capital letter, or give the type "+
				"MarshalBinary and UnmarshalBinary methods"))
	}
	Register(t)
	if t.Name() == "" {
		registerAnonymous(t)
	}
	got, _ := structPlans.LoadOrStore(t, p)
	return got.(*structPlan)
}

func count(keys []string, key string) (n int) {
	for _, k := range keys {
		if k == key {
			n++
		}
	}
	return n
}

// read returns the value that a record has for field i of the plan's record type. Fields that share a key are matched
// in order.
func (p *structPlan) read(r *Record, i int) (any, bool) {
	key := p.record.Fields[i]
	if p.repeated != nil {
		for j, k := range r.t.Fields {
			if k == key && count(r.t.Fields[:j], key) == p.repeated[i] {
				return r.vals[j], true
			}
		}
	}
	return r.field(key)
}

// isImported reports whether t's struct type is declared outside package main. The user may be unable to edit such a
// type.
func isImported(t *RecordType) bool {
	return strings.Contains(t.Name, ".") && !strings.HasPrefix(t.Name, "main.")
}

// suggestFix returns the advice for an error about the struct type t. editAdvice tells the user how to change the type.
// If t is imported, the user may be unable to do that, so suggestFix offers a workaround first.
func suggestFix(t *RecordType, editAdvice string) string {
	if !isImported(t) {
		return editAdvice
	}
	return "convert the value to a string, a []byte or a struct of your own first. If you can change the type, " +
		editAdvice
}

// hiddenTag is the struct tag that marks a field of an interpreted struct as unexported. Without the tag, all fields of
// such a struct would look exported to reflection.
const hiddenTag = "ramahidden"

// RecordTypeFor returns the record type for t, which must be a struct or a pointer to a struct. For any other type, ok
// is false.
func RecordTypeFor(t reflect.Type) (rt *RecordType, ok bool) {
	if t = pointee(t); t == nil || t.Kind() != reflect.Struct {
		return nil, false
	}
	declare(t)
	p := planOf(t)
	// Ignore the error. If another type already has this record name, FirstNameClash reports the clash later.
	_ = p.claim()
	return p.record, true
}

// pointee strips all pointers from t, so **T becomes T. For a cyclic type such as "type P *P", it returns nil.
func pointee(t reflect.Type) reflect.Type {
	for range MaxDepth {
		if t == nil || t.Kind() != reflect.Pointer {
			return t
		}
		t = t.Elem()
	}
	return nil
}

// FieldKey returns the record key for a struct field, by lowercasing the leading capitals of its name: TodoID → todoID,
// ID → id, URLPath → urlPath.
func FieldKey(name string) string {
	rs := []rune(name)
	n := 0
	for n < len(rs) && unicode.IsUpper(rs[n]) {
		n++
	}
	if n > 1 && n < len(rs) && unicode.IsLower(rs[n]) {
		n--
	}
	return strings.ToLower(string(rs[:n])) + string(rs[n:])
}

package value

import (
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
)

// A struct that gains a field leaves records of several forms: record types with one name and different fields. Compare
// and the encoding of keys distinguish the forms, because stored keys must not change. This file lets programs treat
// them as one type.

// maxForms limits the forms that are remembered for a name, and those that are tried for a key.
const maxForms = 64

// forms lists the record types of one name that the process has seen.
type forms struct {
	mu  sync.Mutex // for writers
	all atomic.Pointer[[]*RecordType]
}

var formsByName sync.Map // string → *forms

// join adds t to the forms of its name. It returns the equal type instead if another goroutine has just added one.
func (t *RecordType) join() *RecordType {
	t.forms.mu.Lock()
	defer t.forms.mu.Unlock()
	got, loaded := recordTypes.LoadOrStore(string(t.head), t)
	if known := t.forms.list(); !loaded && len(known) < maxForms {
		known = append(slices.Clip(known), t)
		t.forms.all.Store(&known)
	}
	return got.(*RecordType)
}

func (f *forms) list() []*RecordType {
	if all := f.all.Load(); all != nil {
		return *all
	}
	return nil
}

// hasForms reports whether v is a record of a name with several forms, or has one in its fields or List elements.
func hasForms(v any) bool {
	switch v := v.(type) {
	case *Record:
		return len(v.t.forms.list()) > 1 && registeredTypes(v.t.Name) != nil || slices.ContainsFunc(v.vals, hasForms)
	case *List:
		return slices.ContainsFunc(ElemsOf(v), hasForms)
	}
	return false
}

// Upgraded returns v with its records in the forms of the given structs, which are keyed by record name.
func Upgraded(v any, structs map[string][]reflect.Type) any {
	if !hasForms(v) {
		return v
	}
	return current(v, func(name string) []reflect.Type { return structs[name] })
}

// Match returns the key of a Map or the element of a Set that is k, possibly in another form. It returns k if there is
// none.
func Match(in interface{ Has(k any) bool }, k any) any {
	if !hasForms(k) || in.Has(k) {
		return k
	}
	for _, other := range formsOf(current(k, registeredTypes)) {
		if in.Has(other) && Equivalent(other, k) {
			return other
		}
	}
	return k
}

// formsOf returns v with its records in each of their known forms. Those that drop a field may not be Equivalent to v.
func formsOf(v any) (out []any) {
	if !hasForms(v) {
		return []any{v}
	}
	parts, _ := Parts(v)
	combinations := [][]any{nil}
	for _, part := range parts {
		var longer [][]any
		for _, form := range formsOf(part) {
			for _, c := range combinations {
				longer = append(longer, append(slices.Clip(c), form))
			}
		}
		combinations = longer[:min(len(longer), maxForms)]
	}
	for _, c := range combinations {
		r, ok := v.(*Record)
		if !ok {
			out = append(out, NewList(c...))
			continue
		}
		for _, t := range r.t.forms.list() {
			out = append(out, NewRecord(TypeOf(r), c...).project(t))
		}
	}
	return out
}

// project returns the record in another form, with nil in the fields that it lacks.
func (r *Record) project(t *RecordType) *Record {
	vals := make([]any, len(t.Fields))
	for i, key := range t.Fields {
		vals[i], _ = r.field(key)
	}
	return NewRecord(t, vals...)
}

// SetOf is NewSet for a program's values. Of several forms of one record, it keeps the first.
func SetOf(elems ...any) *Set {
	if !slices.ContainsFunc(elems, hasForms) {
		return NewSet(elems...)
	}
	s := EmptySet
	for _, e := range elems {
		s = s.Add(Match(s, e))
	}
	return s
}

func registerAnonymous(t reflect.Type) {
	registered.Lock()
	defer registered.Unlock()
	registered.anonymous = append([]reflect.Type{t}, registered.anonymous...)
}

// versionsOf returns the Go types of a record's name. For an anonymous struct, these must have all of its fields.
func versionsOf(r *RecordType) []reflect.Type {
	if named := registeredTypes(r.Name); named != nil {
		return named
	}
	registered.RLock()
	all := slices.Clone(registered.anonymous)
	registered.RUnlock()
	return slices.DeleteFunc(all, func(t reflect.Type) bool {
		next := planOf(t).record
		return next.Name != r.Name || slices.ContainsFunc(r.Fields, func(key string) bool { return next.Index(key) < 0 })
	})
}

// WithField returns a record that has a field, and the field's index. If r was created before its struct gained the
// field, the result has the zero value there. The index is -1 if the struct has no such field either.
func WithField(r *Record, key string) (*Record, int) {
	if i := r.t.Index(key); i >= 0 || r.t.binary { // the marshaled bytes would override the field
		return r, i
	}
	for _, t := range versionsOf(TypeOf(r)) {
		if t.Kind() != reflect.Struct || planOf(t).record.Index(key) < 0 {
			continue
		}
		layout, fields := Layout(t)
		zero, _ := From(reflect.Zero(fields[layout.Index(key)].Type).Interface()) // nil after an error
		// Other added fields stay absent, and removed ones keep their values.
		keys := slices.DeleteFunc(slices.Clone(layout.Fields), func(k string) bool { return k != key && r.t.Index(k) < 0 })
		removed := slices.DeleteFunc(slices.Clone(r.t.Fields), func(k string) bool { return layout.Index(k) >= 0 })
		i := slices.Index(keys, key)
		return r.project(RecordTypeOf(r.t.Name, append(keys, removed...)...)).SetAt(i, zero), i
	}
	return r, -1
}

// Package fields takes records apart, and infers the roles of their fields: keys, record IDs, times and categories.
//
// A wrong guess makes a generated record less realistic, but both sides of a comparison get the same record.
package fields

import (
	"math"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Field is a part of a record. path has the indexes and map keys that lead to it.
type Field struct {
	Path []any
	Name string
	V    any
	// Optional is set for an entry of a map.
	Optional bool
}

// IsCollection reports whether the field has parts.
func (f Field) IsCollection() bool {
	k := value.KindOf(f.V)
	return k == value.KindList || k == value.KindSet || k == value.KindMap || k == value.KindRecord
}

// Absent is the value that removes an entry from a map.
type Absent struct{}

// maxFields limits the parts of a record that are varied, because a map can have any number of keys.
const maxFields = 128

// Of returns the parts of a record, outermost first. A list at the top is a tuple.
func Of(record any) []Field { return upTo(record, maxFields) }

// Omitted returns the innermost parts of a large record, which Of leaves out.
func Omitted(record any) []Field { return upTo(record, math.MaxInt)[len(Of(record)):] }

func upTo(record any, limit int) []Field {
	all := []Field{{V: record}}
	for i := 0; i < len(all) && len(all) <= limit; i++ {
		f := all[i]
		add := func(key any, name string, v any, optional bool) {
			all = append(all, Field{append(slices.Clip(f.Path), key), name, v, optional})
		}
		switch v := f.V.(type) {
		case *value.Record:
			for j, name := range v.Type().Fields {
				add(j, name, v.At(j), false)
			}
		case *value.Map:
			for k, e := range v.All() {
				add(k, value.Text(k), e, true)
			}
		case *value.List:
			for j, e := range v.Elems() {
				if i == 0 {
					add(j, tupleField(j), e, false)
				} else if j < 2 {
					add(j, strings.TrimSuffix(f.Name, "s"), e, false)
				}
			}
		}
	}
	if _, isMap := record.(*value.Map); len(all) > 1 || isMap || value.KindOf(record) == value.KindRecord {
		return all[1:]
	}
	return all
}

// Replaced returns a copy of in with v at the path of a Field, or in itself if it has no such field.
func Replaced(in any, path []any, v any) any {
	if len(path) == 0 {
		return v
	}
	switch in := in.(type) {
	case *value.Record:
		if i, ok := path[0].(int); ok && i < len(in.Type().Fields) {
			return in.SetAt(i, Replaced(in.At(i), path[1:], v))
		}
	case *value.List:
		if i, ok := path[0].(int); ok && i < in.Len() {
			return in.Set(i, Replaced(in.At(i), path[1:], v))
		}
	case *value.Map:
		if old, ok := in.Get(path[0]); ok && len(path) == 1 && v == (Absent{}) {
			return in.Delete(path[0])
		} else if ok {
			return in.Set(path[0], Replaced(old, path[1:], v))
		}
	}
	return in
}

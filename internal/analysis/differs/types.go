package differs

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// fact is what is known about a value.
type fact struct {
	schema *pstate.Schema // its type, or nil
	def    *dataflow.Def  // the operation that it refers to, or nil
	stored bool           // it is a PState or part of one
	// parameter marks a PState parameter, which is stale after a hop.
	parameter, stale bool
}

// These schemas are compared by address. They mark the results of ops.Count and ops.CurrentTaskID.
var integer, currentTask = class(value.KindLong), class(value.KindLong)

func class(k value.Kind) *pstate.Schema { return &pstate.Schema{Class: k} }

func nth(values []fact, i int) fact {
	if i < len(values) {
		return values[i]
	}
	return fact{}
}

// or describes a value that is either v or o.
func (v fact) or(o fact) fact {
	if kindOf(v.schema) == value.KindNone || o.schema == integer {
		v.schema = cmp.Or(o.schema, v.schema)
	}
	return fact{v.schema, cmp.Or(v.def, o.def), v.stored || o.stored, v.parameter || o.parameter, v.stale || o.stale}
}

// at describes the value at a key, which may be a dataflow argument. With a nil key, it describes any element.
func (v fact) at(key any) fact {
	out := fact{stored: v.stored}
	if v.schema == nil {
		return out
	}
	if k, ok := key.(dataflow.Const); ok {
		key = k.V
	}
	name, _ := key.(string)
	out.schema = v.schema.Elem
	for _, f := range v.schema.Fields {
		if f.Key == name {
			out.schema = f.Schema
		}
	}
	if t := v.schema.Struct; t != nil && t.Kind() == reflect.Struct {
		field, _ := t.FieldByNameFunc(func(n string) bool { return strings.EqualFold(n, name) })
		out.schema = schemaOfType(field.Type)
	}
	return out
}

// keys describes the keys of a map or the elements of a set.
func (v fact) keys() fact {
	switch {
	case v.schema == nil:
		return fact{}
	case v.schema.Kind == pstate.SetSchema:
		return fact{schema: v.schema.Elem}
	}
	return fact{schema: v.schema.Key}
}

// items describes what an iteration yields.
func (v fact) items() fact {
	if kindOf(v.schema) == value.KindMap {
		return fact{}
	}
	return v.at(nil)
}

func kindOf(s *pstate.Schema) value.Kind {
	switch {
	case s == nil:
		return value.KindNone
	case s.Kind == pstate.ClassSchema:
		return s.Class
	case s.Kind == pstate.ListSchema:
		return value.KindList
	case s.Kind == pstate.SetSchema:
		return value.KindSet
	}
	return value.KindMap
}

// schemaOf infers a schema from an example. For a list, only the first element counts.
func schemaOf(v any) *pstate.Schema {
	if v == nil {
		return nil
	}
	s := class(value.KindOf(v))
	switch v := v.(type) {
	case *value.List:
		if v.Len() > 0 {
			s.Elem = schemaOf(v.At(0))
		}
	case *value.Map:
		for k, x := range v.All() {
			name, _ := k.(string)
			s.Key, s.Fields = schemaOf(k), append(s.Fields, pstate.Field{Key: name, Schema: schemaOf(x)})
		}
	case *value.Record:
		for i, name := range value.TypeOf(v).Fields {
			s.Fields = append(s.Fields, pstate.Field{Key: name, Schema: schemaOf(v.At(i))})
		}
	}
	return s
}

func schemaOfTemplate(t *dataflow.Template, items []fact) *pstate.Schema {
	s := class(t.Kind)
	for i, item := range items {
		if t.Kind != value.KindMap {
			s.Elem = fact{schema: s.Elem}.or(item).schema
		} else if i%2 == 1 {
			key, _ := t.Items[i-1].(dataflow.Const)
			name, _ := key.V.(string)
			s.Fields = append(s.Fields, pstate.Field{Key: name, Schema: item.schema})
		}
	}
	return s
}

func schemaOfType(t reflect.Type) *pstate.Schema {
	switch {
	case t == nil:
	case t.Kind() == reflect.String:
		return class(value.KindString)
	case t.Kind() == reflect.Struct:
		return &pstate.Schema{Class: value.KindRecord, Struct: t}
	}
	return nil
}

func goResults(fn *dataflow.GoFunc) (out []fact) {
	t := reflect.TypeOf(fn.Func())
	for i := range t.NumOut() {
		out = append(out, fact{schema: schemaOfType(t.Out(i))})
	}
	return out
}

func builtinResults(name string, args []any, values []fact) []fact {
	switch first := nth(values, 0); name {
	case "Identity":
		return values
	case "Count":
		return []fact{{schema: integer}}
	case "CurrentTaskID":
		return []fact{{schema: currentTask}}
	case "Str":
		return []fact{{schema: class(value.KindString)}}
	case "Tuple":
		return []fact{{schema: class(value.KindList)}}
	case "Explode":
		return []fact{first.items()}
	case "ExplodeMap":
		return []fact{first.keys(), first.at(nil)}
	case "Get":
		if len(args) > 1 {
			return []fact{first.at(args[1])}
		}
	}
	return nil
}

func children(s *pstate.Schema) (out []*pstate.Schema) {
	if s == nil {
		return nil
	}
	for _, f := range s.Fields {
		out = append(out, f.Schema)
	}
	return append(out, s.Elem)
}

func hasSubindexed(s *pstate.Schema) bool {
	return s != nil && (s.Subindexed || slices.ContainsFunc(children(s), hasSubindexed))
}

// hasPlainParent reports whether s has a map or list that is not subindexed, but contains subindexed collections.
func hasPlainParent(s *pstate.Schema) bool {
	return s != nil && (!s.Subindexed && hasSubindexed(s.Elem) || slices.ContainsFunc(children(s), hasPlainParent))
}

func hasListWithoutSize(s *pstate.Schema) bool {
	return s != nil && (s.Kind == pstate.ListSchema && s.NoSize || slices.ContainsFunc(children(s), hasListWithoutSize))
}

// isScheduler recognizes the PState of a helpers.Scheduler. Its queue has lists as keys, but a port replaces the whole
// helper with Rama's TopologyScheduler.
func isScheduler(s *pstate.Schema) bool {
	v := fact{schema: s}
	return s != nil && len(s.Fields) == 3 && kindOf(v.at("queue").keys().schema) == value.KindList &&
		kindOf(v.at("slots").at(nil).schema) == value.KindList
}

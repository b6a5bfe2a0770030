package clojure

import (
	"slices"
	"strconv"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// In this file, the parameter s is the PState schema of the value being translated, or nil if unknown.

func (t *translator) arguments(args []any) (out []*form) {
	for _, a := range args {
		out = append(out, t.argument(a, nil))
	}
	return out
}

func (t *translator) argument(a any, s *pstate.Schema) *form {
	switch a := a.(type) {
	case dataflow.Var:
		return t.variable(string(a))
	case dataflow.Const:
		return t.constant(a.V, s)
	case *dataflow.Call:
		return t.expression(a)
	case *dataflow.Template:
		return t.collection(a.Kind, a.Items, s)
	}
	return t.noEquivalent(typeName(a))
}

// collection returns a collection literal. For a map, items holds alternating keys and values.
func (t *translator) collection(kind value.Kind, items []any, s *pstate.Schema) *form {
	var kids []*form
	if kind == value.KindMap {
		for kv := range slices.Chunk(items, 2) {
			kids = append(kids, group(t.key(kv[0], s), t.argument(kv[1], childSchema(s, kv[0]))))
		}
		return hashMap(kids...)
	}
	for _, item := range items {
		kids = append(kids, t.argument(item, childSchema(s, nil)))
	}
	if kind == value.KindSet {
		return hashSet(kids...)
	}
	return vector(kids...)
}

func (t *translator) constant(v any, s *pstate.Schema) *form {
	if class, ok := op.ClassName(v); ok {
		return t.classValue(class)
	}
	var items []any
	switch v := v.(type) {
	case nil:
		return atom("nil")
	case bool:
		return atom(strconv.FormatBool(v))
	case int64:
		return integer(v)
	case float64:
		return double(v)
	case string:
		return str(v)
	case uuid.UUID:
		return atom("#uuid " + str(v.String()).text)
	case []byte:
		bytes := vector()
		for _, b := range v {
			bytes.add(integer(int(int8(b))))
		}
		return list(atom("byte-array"), bytes)
	case dataflow.Callee:
		return t.function(v)
	case *value.Record:
		f := t.constructor(value.TypeOf(v))
		for i := range value.TypeOf(v).Fields {
			f.add(t.constant(v.At(i), nil))
		}
		return f
	case *value.List:
		items = v.Elems()
	case *value.Set:
		items = slices.Collect(v.All())
	case *value.Map:
		for k, x := range v.All() {
			items = append(items, k, x)
		}
	default:
		return t.noEquivalent(typeName(v))
	}
	args := make([]any, len(items))
	for i, item := range items {
		args[i] = dataflow.Const{V: item}
	}
	return t.collection(value.KindOf(v), args, s)
}

// classValue translates a class name that is passed as an argument. It drops the package from a record type's name, so
// model.User becomes User.
func (t *translator) classValue(name string) *form {
	if short := (&value.RecordType{Name: name}).Short(); short != name {
		return atom(symbol(short))
	}
	return t.class(name)
}

func (t *translator) constructor(r *value.RecordType) *form {
	return list(atom("->" + t.record(r).text))
}

func (t *translator) makeRecord(o dataflow.MakeOp, args []any) *form {
	f := t.constructor(o.Type)
	for field := range o.Type.Fields {
		if i := slices.Index(o.Fields, field); i >= 0 {
			f.add(t.argument(args[i], nil))
		} else {
			f.add(t.constant(o.Rest[field], nil))
		}
	}
	return f
}

// key translates a key of a map or record, whose schema s may be nil. A constant string usually names a field, so
// "name" becomes the keyword :name. In a MapSchema, it stays a string.
func (t *translator) key(a any, s *pstate.Schema) *form {
	c, _ := a.(dataflow.Const)
	if name, ok := c.V.(string); ok && (s == nil || s.Kind != pstate.MapSchema) {
		return keyword(name)
	}
	return t.argument(a, nil)
}

// keys translates a literal list of keys to a Clojure vector, calling t.key for each element. Anything else, such as a
// variable, is translated as an ordinary argument.
func (t *translator) keys(a any, s *pstate.Schema) *form {
	var items []any
	switch a := a.(type) {
	case *dataflow.Template:
		if a.Kind == value.KindList {
			items = a.Items
		}
	case dataflow.Const:
		if l, ok := a.V.(*value.List); ok {
			for k := range l.All() {
				items = append(items, dataflow.Const{V: k})
			}
		}
	}
	if items == nil {
		return t.argument(a, nil)
	}
	f := vector()
	for _, k := range items {
		f.add(t.key(k, s))
	}
	return f
}

// childSchema returns the schema of the value at a key of s, or nil if it is unknown.
func childSchema(s *pstate.Schema, key any) *pstate.Schema {
	if s == nil {
		return nil
	}
	c, _ := key.(dataflow.Const)
	name, _ := c.V.(string)
	for _, f := range s.Fields {
		if f.Key == name {
			return f.Schema
		}
	}
	return s.Elem
}

// operands translates the arguments of an operation of package ops.
func (t *translator) operands(name string, args []any) (out []*form) {
	for i, a := range args {
		c, _ := a.(dataflow.Const)
		example, _ := c.V.(*value.Record)
		_, isClass := op.ClassName(c.V)
		switch {
		case i == 1 && slices.Contains([]string{"Get", "Assoc", "Dissoc", "SortBy"}, name):
			out = append(out, t.key(a, nil))
		case i == 1 && slices.Contains([]string{"GetIn", "AssocIn", "SelectKeys"}, name):
			out = append(out, t.keys(a, nil))
		case i == 0 && name == "IsA" && example != nil && !isClass:
			out = append(out, t.record(value.TypeOf(example)))
		default:
			out = append(out, t.argument(a, nil))
		}
	}
	return out
}

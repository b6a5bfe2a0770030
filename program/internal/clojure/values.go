package clojure

import (
	"slices"
	"strconv"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/program/internal/scenario"
)

// In this file, the parameter s is the shape of the place that receives the value.

// arguments translates args as the elements of a tuple.
func (t *translator) arguments(args []any, tuple *shape) (out []*form) {
	for i, a := range args {
		out = append(out, t.argument(a, tuple.nth(i)))
	}
	return out
}

// parameter is an argument that stands for the parameter of a generated function.
type parameter struct {
	sym   *form
	shape *shape
}

// flow records that the value of f moves between two places, and returns f.
func flow(f *form, from, to *shape) *form {
	if !unify(from, to) {
		f.withNote(noteMixedKeys)
	}
	return f
}

func (t *translator) argument(a any, s *shape) *form {
	switch a := a.(type) {
	case parameter:
		return flow(a.sym, a.shape, s)
	case dataflow.Var:
		return flow(t.variable(string(a)), t.shapeOf(string(a)), s)
	case dataflow.Const:
		return t.constant(a.V, s)
	case *dataflow.Call:
		outs := t.place()
		return flow(t.expression(a, outs), outs.nth(0), s)
	case *dataflow.Template:
		return t.collection(a.Kind, a.Items, s)
	}
	return t.noEquivalent(typeName(a))
}

// collection returns a collection literal. For a map, items holds alternating keys and values.
func (t *translator) collection(kind value.Kind, items []any, s *shape) *form {
	var kids []*form
	s.mark(kindTraits[kind])
	if kind == value.KindMap {
		for kv := range slices.Chunk(items, 2) {
			kids = append(kids, group(t.key(kv[0], s), t.argument(kv[1], s.at(kv[0]))))
		}
		if keysMayRepeat(items, 2) {
			return list(atom("hash-map")).add(kids...)
		}
		return hashMap(kids...)
	}
	for i, item := range items {
		kids = append(kids, t.argument(item, s.nth(i)))
	}
	if kind == value.KindSet && keysMayRepeat(items, 1) {
		return list(atom("hash-set")).add(kids...)
	} else if kind == value.KindSet {
		return hashSet(kids...)
	}
	return vector(kids...)
}

// keysMayRepeat reports whether two keys of a literal can be equal at run time, in which case a Clojure literal throws.
// Each entry of the literal has the given number of items.
func keysMayRepeat(items []any, entrySize int) bool {
	for entry := range slices.Chunk(items, entrySize) {
		if _, ok := entry[0].(dataflow.Const); !ok {
			return len(items) > entrySize
		}
	}
	return false
}

func (t *translator) constant(v any, s *shape) *form {
	if v == scenario.Any {
		return atom(":any")
	}
	if class, ok := op.ClassName(v); ok {
		return t.classValue(class)
	}
	s.mark(kindTraits[value.KindOf(v)] & (isNumber | isString))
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
		if t.expectsRecordKeys && s.has(isRecordKey) {
			return atom(":" + symbol(v))
		}
		return str(v)
	case uuid.UUID:
		return atom("#uuid " + str(v.String()).text)
	case []byte:
		bytes := vector()
		for _, b := range v {
			bytes.add(integer(int(int8(b))))
		}
		return list(atom("byte-array"), bytes).withNote(noteBytes)
	case dataflow.Callee:
		unify(s, t.signature(v))
		return t.function(v)
	case *value.Record:
		r := value.TypeOf(v)
		f := t.constructor(r)
		for i, name := range r.Fields {
			f.add(t.constant(v.At(i), t.recordShape(r).field(name)))
		}
		return flow(f, t.recordShape(r), s)
	}
	if kind, items := literal(dataflow.Const{V: v}); kind != value.KindNone {
		return t.collection(kind, items, s)
	}
	return t.noEquivalent(typeName(v))
}

// literal returns the items of a collection literal as arguments. For any other argument, the kind is KindNone.
func literal(a any) (kind value.Kind, items []any) {
	if template, ok := a.(*dataflow.Template); ok {
		return template.Kind, template.Items
	}
	c, _ := a.(dataflow.Const)
	switch c.V.(type) {
	case *value.List, *value.Set, *value.Map:
		for child := range value.Children(c.V) {
			items = append(items, dataflow.Const{V: child})
		}
		return value.KindOf(c.V), items
	}
	return value.KindNone, nil
}

// classValue translates a class name that is passed as an argument. It drops the package from a record type's name, so
// model.User becomes User.
func (t *translator) classValue(name string) *form {
	if r := t.types[name]; r != nil {
		return t.record(r)
	}
	if short := (&value.RecordType{Name: name}).Short(); short != name {
		return t.define(recordKey(name), short, func(sym *form) {
			f := list(atom("defrecord"), sym, vector()).withNote("Add the fields of the Go struct.")
			t.records = append(t.records, t.render(f)...)
		})
	}
	return t.class(name)
}

func (t *translator) constructor(r *value.RecordType) *form {
	return list(t.qualified("->" + t.record(r).text))
}

func (t *translator) makeRecord(o dataflow.MakeOp, args []any) *form {
	f := t.constructor(o.Type)
	for field, name := range o.Type.Fields {
		s := t.recordShape(o.Type).field(name)
		if i := slices.Index(o.Fields, field); i >= 0 {
			f.add(t.argument(args[i], s))
		} else {
			f.add(t.constant(o.Rest[field], s))
		}
	}
	return f
}

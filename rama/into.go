package rama

import (
	"context"
	"fmt"
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// This file converts the results of a client's calls to Go types, by the rules of PState.SelectInto.

// decode stores v, which a select along a path has returned, where dst points.
func (p *PState) decode(ctx context.Context, call string, v, dst any, path []Nav) error {
	var schema *pstate.Schema
	switch v.(type) {
	case *value.Map, *value.Record, *value.List, *value.Set:
		var err error
		if schema, err = p.c.c.Schema(ctx, p.module, p.name); err != nil {
			return err
		}
	}
	return decode(call, v, dst, schema, path)
}

// decode stores v where dst points, on behalf of the named method. If v comes from a path into a PState, schema is that
// of the PState.
func decode(call string, v, dst any, schema *pstate.Schema, path []Nav) error {
	d := value.Decoder{Doubt: func(action string, cause error) { runenv.WarnOfConversion(call, dst, action, cause) }}
	if schema == nil {
		return d.Decode(v, dst)
	}
	d.OptionalKeys = func() []string { return fixedKeys(schema) }
	if reflect.Indirect(reflect.ValueOf(dst)).Kind() != reflect.Slice { // a slice is replaced as a whole
		ns, _ := closed(path) // the select has already succeeded with this path
		d.Shape = shape{schemaAt(schema, ns)}
	}
	return d.Decode(v, dst)
}

// shape implements value.Shape. Its schema may be nil.
type shape struct{ schema *pstate.Schema }

func (s shape) At(key any) value.Shape { return shape{pstate.Child(s.schema, key)} }

func (s shape) Keys() []string {
	switch {
	case s.schema == nil:
		return nil
	case s.schema.Record != nil:
		return s.schema.Record.Fields
	case s.schema.Kind == pstate.FixedSchema && len(s.schema.Fields) == 0:
		return []string{} // nil would allow any key
	}
	return pstate.Keys(s.schema)
}

// schemaAt returns the schema of the values that a path visits, or nil if it is not known.
func schemaAt(s *pstate.Schema, ns []path.Nav) *pstate.Schema {
	for _, n := range ns {
		switch {
		case s == nil:
		case s.Kind == pstate.MapSchema && path.DefOf(n.Name).Move == path.ToElements:
			// The value is a [key value] pair, and only its second part can have keys.
			s = &pstate.Schema{Kind: pstate.ListSchema, Elem: s.Elem}
		case n.Name == "Subselect":
			s = &pstate.Schema{Kind: pstate.ListSchema, Elem: schemaAt(s, n.Paths[0])}
		default:
			s = pstate.Navigate(s, n)
		}
	}
	return s
}

// fixedKeys returns the keys of every FixedKeysSchema in a schema, which may be nil.
func fixedKeys(s *pstate.Schema) []string {
	if s == nil {
		return nil
	}
	keys := fixedKeys(s.Elem)
	for _, f := range s.Fields {
		keys = append(append(keys, f.Key), fixedKeys(f.Schema)...)
	}
	return keys
}

// SelectAllInto stores every value that the path visits in the slice that dst points to, replacing its contents. If a
// value does not fit the slice's element type, the error is a *ConvertError and the slice is unchanged.
//
//	var tags []string
//	err := cluster.PState("Blog", "$$tags").SelectAllInto(ctx, &tags, Key("post-1"), All)
func (p *PState) SelectAllInto(ctx context.Context, dst any, path ...Nav) error {
	// Check the type first, so that the mistake also shows when the path visits nothing.
	t := reflect.TypeOf(dst)
	if t == nil || t.Kind() != reflect.Pointer || t.Elem().Kind() != reflect.Slice {
		return fmt.Errorf("select from %s: SelectAllInto needs a pointer to a slice, but got %T; "+
			"to read one value, use SelectInto", p.name, dst)
	}
	vs, err := p.selected(ctx, path)
	if err != nil {
		return err
	}
	if err := p.decode(ctx, "SelectAllInto", value.NewList(vs...), dst, nil); err != nil {
		return fmt.Errorf("select from %s: %w", p.name, err)
	}
	return nil
}

// InvokeInto runs the query and stores its result where dst points, converted to that type. If the result does not
// fit, the error is a *ConvertError. For a result that can be nil, pass the address of a pointer.
//
//	var sum int
//	err := cluster.Query("Words", "total").InvokeInto(ctx, &sum, L{"a", "b"})
func (q *QueryClient) InvokeInto(ctx context.Context, dst any, args ...any) error {
	v, err := q.invoke(ctx, args)
	if err != nil {
		return err
	}
	if err := decode("InvokeInto", v, dst, nil, nil); err != nil {
		return fmt.Errorf("the result of query %s: %w", q.name, err)
	}
	return nil
}

// Into stores the value that a topology returned where dst points, converted to that type. If the value does not fit,
// the error is a *ConvertError.
//
// If the topology returned nothing, found is false and dst is unchanged. That is not an error.
//
//	var id int64
//	found, err := acks.Into("accounts", &id)
func (a Acks) Into(topology string, dst any) (found bool, err error) {
	returned, found := a[topology]
	if !found {
		return false, nil
	}
	v, err := value.From(returned)
	if err == nil {
		err = decode("Acks.Into", v, dst, nil, nil)
	}
	if err != nil {
		return true, fmt.Errorf("the return value of topology %s: %w", topology, err)
	}
	return true, nil
}

package rama

import (
	"context"
	"fmt"
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file converts the results of a client's calls to Go types, by the rules of PState.SelectInto.

// decode stores a result of a select where dst points.
func (p *PState) decode(ctx context.Context, v, dst any) error {
	return value.Decoder{OptionalKeys: func() []string {
		schema, _ := p.c.c.Schema(ctx, p.module, p.name) // without the schema, the decoder reports the mismatch
		return fixedKeys(schema)
	}}.Decode(v, dst)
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
	if err := p.decode(ctx, value.NewList(vs...), dst); err != nil {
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
	if err := (value.Decoder{}).Decode(v, dst); err != nil {
		return fmt.Errorf("the result of query %s: %w", q.name, err)
	}
	return nil
}

// Into stores the value that a topology returned where dst points, converted to that type. If the value does not fit,
// the error is a *ConvertError.
//
// If the topology returned nothing, found is false and dst is unchanged. That is not an error, because a failover can
// lose the return values of a record that was processed.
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
		err = value.Decoder{}.Decode(v, dst)
	}
	if err != nil {
		return true, fmt.Errorf("the return value of topology %s: %w", topology, err)
	}
	return true, nil
}

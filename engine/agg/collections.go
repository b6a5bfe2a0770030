package agg

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file defines the aggregators that build collections. They update a stored collection one element at a time, so
// they never read the whole collection.

func setStep(f func(s *value.Set, args []any) (any, error)) stepFunc {
	return collectionStep("aggs.SetAgg", "a Set", value.EmptySet, f)
}

var setAgg = &Agg{
	Name: "aggs.SetAgg", Args: 1, Grows: true,
	step: setStep(func(s *value.Set, args []any) (any, error) { return s.Add(value.Match(s, args[0])), nil }),
	combine: asCombine(setStep(func(s *value.Set, part []any) (any, error) {
		for x := range part[0].(*value.Set).All() {
			s = s.Add(value.Match(s, x))
		}
		return s, nil
	})),
	rowPath: func(args []any) []path.Nav { return []path.Nav{{Name: "NoneElem"}, {Name: "TermVal", Args: args}} },
	join: func(s path.Struct, part any) error {
		if err := checkShape(s, path.ShapeSet); err != nil {
			return err
		}
		for x := range part.(*value.Set).All() {
			if err := s.Put(x, nil); err != nil {
				return err
			}
		}
		return nil
	},
}

func listStep(f func(l *value.List, args []any) (any, error)) stepFunc {
	return collectionStep("aggs.VecAgg", "a List", value.EmptyList, f)
}

var vecAgg = &Agg{
	Name: "aggs.VecAgg", Args: 1, Grows: true, start: constant(value.EmptyList),
	step: listStep(func(l *value.List, args []any) (any, error) { return l.Append(args[0]), nil }),
	combine: asCombine(listStep(func(l *value.List, part []any) (any, error) {
		return l.Append(value.ElemsOf(part[0].(*value.List))...), nil
	})),
	rowPath: func(args []any) []path.Nav { return []path.Nav{{Name: "AfterElem"}, {Name: "TermVal", Args: args}} },
	join: func(s path.Struct, part any) error {
		if err := checkShape(s, path.ShapeList); err != nil {
			return err
		}
		n, err := s.Len()
		if err != nil {
			return err
		}
		for x := range part.(*value.List).All() {
			if err := s.Put(int64(n), x); err != nil {
				return err
			}
			n++
		}
		return nil
	},
}

func mapStep(name string, f func(m *value.Map, args []any) (any, error)) stepFunc {
	return collectionStep(name, "a Map", value.EmptyMap, f)
}

var mapAgg = &Agg{
	Name: "aggs.MapAgg", Args: 2, Grows: true,
	step: mapStep("aggs.MapAgg", func(m *value.Map, args []any) (any, error) {
		return m.Set(value.Match(m, args[0]), args[1]), nil
	}),
	combine: asCombine(mapStep("aggs.MapAgg", mergeMaps)),
	rowPath: func(args []any) []path.Nav {
		return []path.Nav{{Name: "Key", Args: args[:1]}, {Name: "TermVal", Args: args[1:]}}
	},
	join: mergeInto,
}

// mergeAgg merges Maps. It treats a record as a Map and nil as an empty Map.
var mergeAgg = &Agg{
	Name: "aggs.Merge", Args: 1, Grows: true,
	step: mapStep("aggs.Merge", mergeMaps), combine: asCombine(mapStep("aggs.Merge", mergeMaps)),
	join: mergeInto, rowIsPartial: true,
}

func mergeMaps(m *value.Map, args []any) (any, error) {
	more, err := asMap(args[0])
	if err != nil || m.Len() == 0 {
		return more, err
	}
	for k, v := range more.All() {
		m = m.Set(value.Match(m, k), v)
	}
	return m, nil
}

func asMap(v any) (*value.Map, error) {
	switch v := v.(type) {
	case nil:
		return value.EmptyMap, nil
	case *value.Map:
		return v, nil
	case *value.Record:
		return v.Map(), nil
	}
	return nil, op.Misfit("aggs.Merge", "a Map", v)
}

func mergeInto(s path.Struct, part any) error {
	m, err := asMap(part)
	if err == nil && s.Shape() != path.ShapeFields {
		err = checkShape(s, path.ShapeMap)
	}
	if err != nil {
		return err
	}
	for k, v := range m.All() {
		if err := s.Put(k, v); err != nil {
			return err
		}
	}
	return nil
}

var multiSet = &Agg{
	Name: "aggs.MultiSet", Args: 1, Grows: true,
	step: mapStep("aggs.MultiSet", func(m *value.Map, args []any) (any, error) { return addCount(m, args[0], int64(1)) }),
	combine: asCombine(mapStep("aggs.MultiSet", func(m *value.Map, part []any) (any, error) {
		var out any = m
		var err error
		for x, n := range part[0].(*value.Map).All() {
			if out, err = addCount(out.(*value.Map), x, n); err != nil {
				return nil, err
			}
		}
		return out, nil
	})),
	rowPath: func(args []any) []path.Nav {
		return append([]path.Nav{{Name: "Key", Args: args}}, count.Path(nil)...)
	},
	join: func(s path.Struct, part any) error {
		if err := checkShape(s, path.ShapeMap); err != nil {
			return err
		}
		for x, n := range part.(*value.Map).All() {
			old, _, err := s.Get(x)
			if err == nil && old != nil {
				n, err = op.Plus("aggs.MultiSet", old, n)
			}
			if err == nil {
				err = s.Put(x, n)
			}
			if err != nil {
				return err
			}
		}
		return nil
	},
}

// addCount returns the multiset m with the count of x increased by n.
func addCount(m *value.Map, x, n any) (any, error) {
	x = value.Match(m, x)
	if old, _ := m.Get(x); old != nil {
		var err error
		if n, err = op.Plus("aggs.MultiSet", old, n); err != nil {
			return nil, err
		}
	}
	return m.Set(x, n), nil
}

type stepFunc = func(e *path.Env, acc any, args []any) (any, error)

// collectionStep wraps f, which adds one row to a collection, as an aggregator's step function. A nil accumulator is
// treated as the empty collection.
func collectionStep[T any](name, typeName string, empty T, f func(c T, args []any) (any, error)) stepFunc {
	return func(_ *path.Env, acc any, args []any) (any, error) {
		c, ok := acc.(T)
		switch {
		case acc == nil:
			c = empty
		case !ok:
			return nil, fmt.Errorf("%s expects the current value to be %s, but found %s: "+
				"%s", name, typeName, value.Describe(acc), value.Brief(acc))
		}
		return f(c, args)
	}
}

// asCombine reuses an aggregator's step function to merge two partial results, a and b. It treats a as the accumulator,
// and b as one more input value.
func asCombine(f stepFunc) func(e *path.Env, a, b any) (any, error) {
	return func(e *path.Env, a, b any) (any, error) { return f(e, a, []any{b}) }
}

var shapes = map[path.Shape]string{path.ShapeMap: "a Map", path.ShapeSet: "a Set", path.ShapeList: "a List"}

// checkShape returns an error if a stored collection does not have the given shape.
func checkShape(s path.Struct, shape path.Shape) error {
	if s.Shape() != shape {
		return fmt.Errorf("cannot add the elements of %s to the stored collection: the two collections have different "+
			"types", shapes[shape])
	}
	return nil
}

package agg

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Get returns the built-in aggregator with the given name, such as "aggs.Sum", or nil. Aggregators
// that take options have their own constructors.
func Get(name string) *Agg {
	if i := slices.IndexFunc(builtins, func(a *Agg) bool { return a.Name == name }); i >= 0 {
		return builtins[i]
	}
	return nil
}

// Names returns the names of the built-in aggregators. Each can be passed to Get.
func Names() []string {
	out := make([]string, len(builtins))
	for i, a := range builtins {
		out[i] = a.Name
	}
	return out
}

var builtins = []*Agg{
	count,
	newCombiner("aggs.Sum", constant(int64(0)), bindName("aggs.Sum", op.Plus)),
	newCombiner("aggs.Min", nil, minOrMax("aggs.Min", op.Smaller)),
	newCombiner("aggs.Max", nil, minOrMax("aggs.Max", op.Larger)),
	avg,
	falseForNil(newCombiner("aggs.And", constant(true), func(a, b any) (any, error) {
		if value.Truthy(a) {
			return b, nil
		}
		return a, nil
	})),
	falseForNil(newCombiner("aggs.Or", constant(false), func(a, b any) (any, error) {
		if value.Truthy(a) {
			return a, nil
		}
		return b, nil
	})),
	newCombiner("aggs.First", nil, func(a, b any) (any, error) {
		if a != nil {
			return a, nil
		}
		return b, nil
	}),
	last(),
	setAgg, setRemove, multiSet, mapAgg, mergeAgg, vecAgg, remove,
}

var count = &Agg{
	Name: "aggs.Count", start: constant(int64(0)),
	step:    func(_ *path.Env, acc any, _ []any) (any, error) { return op.Plus("aggs.Count", acc, int64(1)) },
	combine: ignoreEnv(bindName("aggs.Count", op.Plus)),
}

// avg computes an average. Its state is the List [sum, row count]. The sum is a Double, so that it cannot overflow.
var avg = &Agg{
	Name: "aggs.Avg", Args: 1, AtEnd: true, start: constant(value.NewList(0.0, int64(0))),
	step: func(_ *path.Env, acc any, args []any) (any, error) {
		return addSumAndCount(acc, value.NewList(args[0], int64(1)))
	},
	combine: ignoreEnv(addSumAndCount),
	finish: func(_ *path.Env, acc any) (any, error) {
		l := acc.(*value.List)
		n := l.At(1).(int64)
		if n == 0 {
			return nil, nil
		}
		return l.At(0).(float64) / float64(n), nil
	},
}

func addSumAndCount(a, b any) (any, error) {
	x, y := a.(*value.List), b.(*value.List)
	sum, err := op.Plus("aggs.Avg", x.At(0), y.At(0))
	if err != nil {
		return nil, err
	}
	return value.NewList(sum, x.At(1).(int64)+y.At(1).(int64)), nil
}

func last() *Agg {
	a := newCombiner("aggs.Last", nil, func(_, b any) (any, error) { return b, nil })
	a.rowPath = func(args []any) []path.Nav { return []path.Nav{{Name: "TermVal", Args: args}} }
	return a
}

var setRemove = &Agg{
	Name: "aggs.SetRemove", Kind: Remover, Args: 1,
	step: collectionStep("aggs.SetRemove", "a Set", value.EmptySet, func(s *value.Set, args []any) (any, error) {
		return s.Delete(args[0]), nil
	}),
	rowPath: func(args []any) []path.Nav { return []path.Nav{{Name: "SetElem", Args: args}, {Name: "None"}} },
}

var remove = &Agg{
	Name: "aggs.Remove", Kind: Remover,
	step:    func(*path.Env, any, []any) (any, error) { return nil, nil },
	rowPath: func([]any) []path.Nav { return []path.Nav{{Name: "None"}} },
}

func constant(v any) func(*path.Env) (any, error) {
	return func(*path.Env) (any, error) { return v, nil }
}

func bindName(name string, f func(caller string, a, b any) (any, error)) func(a, b any) (any, error) {
	return func(a, b any) (any, error) { return f(name, a, b) }
}

// minOrMax returns the function that updates a running minimum or maximum, using f to compare values. The first value
// is compared with itself, so that f still checks its type.
func minOrMax(name string, f func(caller string, a, b any) (any, error)) func(a, b any) (any, error) {
	return func(a, b any) (any, error) {
		if a == nil {
			a = b
		}
		if _, double := a.(float64); double {
			if _, long := b.(int64); long {
				// Swap the arguments so that the integer wins a tie, such as 1 versus 1.0. On a tie, f returns its
				// first argument.
				a, b = b, a
			}
		}
		return f(name, a, b)
	}
}

func ignoreEnv(f func(a, b any) (any, error)) func(e *path.Env, a, b any) (any, error) {
	return func(_ *path.Env, a, b any) (any, error) { return f(a, b) }
}

// newCombiner returns an aggregator that uses f both to aggregate a row and to merge two partial results. For a sum, f
// is addition.
func newCombiner(name string, start func(*path.Env) (any, error), f func(a, b any) (any, error)) *Agg {
	return &Agg{
		Name: name, Args: 1, start: start,
		step:    func(_ *path.Env, acc any, args []any) (any, error) { return f(acc, args[0]) },
		combine: ignoreEnv(f),
	}
}

// falseForNil makes an aggregator store false instead of nil. A stored nil cannot be distinguished from a missing
// value, so storing nil would reset the aggregator to its initial state.
func falseForNil(a *Agg) *Agg {
	a.toStored = func(acc any) any {
		if acc == nil {
			return false
		}
		return acc
	}
	return a
}

package agg

import (
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Own returns a user-defined aggregator. The start function returns the initial state. The function f takes the current
// state and a row's values, and returns the new state.
//
// The args parameter is the number of values per row; a negative number allows any. The grows parameter must be true if
// the state gets larger as rows are added.
//
// If kind is Combiner, the aggregator takes one value per row, and also uses f to merge two partial states.
func Own(kind Kind, args int, grows bool, start func(e *path.Env) (any, error), f *path.Func) *Agg {
	a := &Agg{
		Name: f.Name, Kind: kind, Args: args, Grows: grows, start: start,
		step: func(e *path.Env, acc any, args []any) (any, error) {
			return checkNesting(f.Call(e, append([]any{acc}, args...)))
		},
	}
	if kind == Combiner {
		a.combine = func(e *path.Env, x, y any) (any, error) { return checkNesting(f.Call(e, []any{x, y})) }
	}
	return a
}

func checkNesting(v any, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	return value.Nested(v)
}

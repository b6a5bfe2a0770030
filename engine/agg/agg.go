package agg

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// Kind classifies aggregators by how they consume rows.
type Kind uint8

// The kinds of aggregators.
const (
	// A Combiner can aggregate subsets of the rows separately, and then combine the partial results
	// in order.
	Combiner Kind = iota
	// An Accumulator consumes all rows sequentially.
	Accumulator
	// A Remover deletes data from a PState and has no result.
	Remover
)

// Agg is an aggregator.
type Agg struct {
	// Name is the name used in programs, such as "aggs.Sum".
	Name string
	Kind Kind
	// Args is the number of arguments per row. A negative value allows any number.
	Args int
	// Grows is true if the state grows with the number of rows.
	Grows bool
	// AtEnd is true if the result is available only after the last row, as for aggs.Avg. In that case, the aggregator
	// cannot update a PState incrementally.
	AtEnd bool
	// Origin holds the options that the aggregator was created with, so that tools can print the aggregator as source
	// code. The value is a dataflow.TopOrigin, a dataflow.LimitOrigin, a dataflow.CustomOrigin or nil.
	Origin any

	// start returns the initial state. If start is nil, the initial state is nil.
	start   func(e *path.Env) (any, error)
	step    func(e *path.Env, acc any, args []any) (any, error)
	combine func(e *path.Env, a, b any) (any, error)
	finish  func(e *path.Env, acc any) (any, error)
	// toStored converts the state to the value to store. If toStored is nil, the state is stored unchanged.
	toStored func(acc any) any
	// rowPath is an optional shortcut for aggregating one row into a PState. For example, aggs.MapAgg returns a path
	// that sets just one key, instead of replacing the whole stored map.
	rowPath func(args []any) []path.Nav
	// join merges a partial result into a stored collection in place. It is nil if the state is not
	// a collection.
	join func(s path.Struct, part any) error
	// rowIsPartial is true if a single input row can be passed to join as if it were a partial result. For example, in
	// aggs.Merge, both an input row and a partial result are Maps.
	rowIsPartial bool
}

// CheckArity returns an error if the aggregator does not accept n arguments.
func (a *Agg) CheckArity(n int) error {
	if a.Args < 0 || n == a.Args {
		return nil
	}
	return fmt.Errorf("%s takes %s, but got %d", a.Name, plural.Count(a.Args, "argument"), n)
}

// Start returns the initial state.
func (a *Agg) Start(e *path.Env) (any, error) {
	if a.start == nil {
		return nil, nil
	}
	return a.start(e)
}

// Step adds one row to the state acc, and returns the new state. args holds the row's values.
func (a *Agg) Step(e *path.Env, acc any, args []any) (any, error) {
	if err := a.CheckArity(len(args)); err != nil {
		return nil, err
	}
	return a.step(e, acc, args)
}

// Combine merges two partial states of a Combiner. Each state must include at least one row. If order matters, the rows
// of x count as earlier than the rows of y.
func (a *Agg) Combine(e *path.Env, x, y any) (any, error) { return a.combine(e, x, y) }

// Finish converts the final state to the aggregator's result.
func (a *Agg) Finish(e *path.Env, acc any) (any, error) {
	if a.finish == nil {
		return acc, nil
	}
	return a.finish(e, acc)
}

// NeedsFinish reports whether the final state must be converted with Finish. If not, that state is already the result.
func (a *Agg) NeedsFinish() bool { return a.finish != nil }

// WithFinish returns a copy of the aggregator that uses f as its Finish.
func (a Agg) WithFinish(f func(e *path.Env, acc any) (any, error)) *Agg {
	a.finish = f
	return &a
}

// Path returns a transform path that updates a PState value by aggregating one row, given as args. A nil PState value
// is treated as the aggregator's initial state.
func (a *Agg) Path(args []any) []path.Nav {
	if a.rowPath != nil {
		return a.rowPath(args)
	}
	return []path.Nav{{Name: "Term", Fn: a.Func(), Args: args}}
}

// PartPath returns a transform path that merges a partial result, such as a subtotal, into a PState value.
//
// The path also calls Finish on the merged value. This is safe because a Batch updates each value only once.
func (a *Agg) PartPath(partial any) []path.Nav {
	f := a.term(1, func(e *path.Env, acc any, args []any) (any, error) {
		if acc == nil {
			return a.Finish(e, args[0])
		}
		acc, err := a.combine(e, acc, args[0])
		if err != nil {
			return nil, err
		}
		return a.Finish(e, acc)
	}, true)
	return []path.Nav{{Name: "Term", Fn: f, Args: []any{partial}}}
}

// Func returns a function that aggregates one row into a stored value. The function takes the old value followed by the
// row's arguments, and returns the new value.
func (a *Agg) Func() *path.Func { return a.term(a.Args, a.Step, a.rowIsPartial) }

func (a *Agg) term(n int, step func(e *path.Env, acc any, args []any) (any, error), joins bool) *path.Func {
	next := func(e *path.Env, acc any, args []any) (any, error) {
		var err error
		if acc == nil {
			acc, err = a.Start(e)
		}
		if err == nil {
			acc, err = step(e, acc, args)
		}
		if err == nil && a.toStored != nil {
			acc = a.toStored(acc)
		}
		return acc, err
	}
	f := &path.Func{Name: a.Name, Call: func(e *path.Env, as []any) (any, error) { return next(e, as[0], as[1:]) }}
	if n == 0 {
		f.Call1 = func(e *path.Env, acc any) (any, error) { return next(e, acc, nil) }
	}
	if joins {
		f.Joins = a.join
	}
	return f
}

// Package aggs provides aggregators, which reduce many records to one value. With Into, an
// aggregator updates the top-level value of a PState. In a Compound template, it updates a nested
// location:
//
//	aggs.Sum("*cents").Into("$$total")
//	Compound("$$sales", M{"*country": L{aggs.Count(), aggs.Sum("*cents")}})
//
// If the PState has no value at that location yet, the aggregator starts from its initial value. The cost of an update
// does not depend on how much the location already holds.
package aggs

import "github.com/ramaworkshop/ramaworkshop/rama"

func e(name string, vs ...any) *rama.Expr { return rama.NewExpr("aggs."+name, vs...) }

// Count is the number of records.
//
//	Compound("$$visits", M{"*page": aggs.Count()})
func Count() *rama.Expr { return e("Count") }

// Sum adds numbers, starting from 0.
func Sum(v any) *rama.Expr { return e("Sum", v) }

// Min is the smallest number or string.
func Min(v any) *rama.Expr { return e("Min", v) }

// Max is the largest number or string.
func Max(v any) *rama.Expr { return e("Max", v) }

// Avg is the mean of the numbers, or nil if there are none. It needs all rows, so it works only in
// a Batch.
//
//	aggs.Avg("*cents").Out("*mean")
func Avg(v any) *rama.Expr { return e("Avg", v) }

// And is the logical AND of the values. If any value is false or nil, the result is the first such value. Otherwise, it
// is the last value.
func And(v any) *rama.Expr { return e("And", v) }

// Or is the first value that is neither false nor nil. If there is none, it is the last value.
func Or(v any) *rama.Expr { return e("Or", v) }

// First is the first value that is not nil.
func First(v any) *rama.Expr { return e("First", v) }

// Last is the last value.
func Last(v any) *rama.Expr { return e("Last", v) }

// SetAgg is the Set of the values.
func SetAgg(v any) *rama.Expr { return e("SetAgg", v) }

// SetRemove removes a value from a Set.
func SetRemove(v any) *rama.Expr { return e("SetRemove", v) }

// MultiSet counts how often each value occurs. For example, the values "a", "b" and "a" produce a Map in which "a" is 2
// and "b" is 1.
func MultiSet(v any) *rama.Expr { return e("MultiSet", v) }

// MapAgg aggregates key-value pairs into a Map. If a key occurs more than once, the latest value wins.
func MapAgg(k, v any) *rama.Expr { return e("MapAgg", k, v) }

// VecAgg is the List of the values in arrival order.
func VecAgg(v any) *rama.Expr { return e("VecAgg", v) }

// Merge merges Maps. If a key occurs more than once, the latest value wins.
func Merge(m any) *rama.Expr { return e("Merge", m) }

// Remove deletes the PState value at the location where the aggregator is applied.
//
//	Compound("$$sessions", M{"*user": aggs.Remove()})
func Remove() *rama.Expr { return e("Remove") }

// TopOptions configure TopMonotonic. The ID function returns an element's identity. The Sort function returns an
// element's sort key, which defaults to the element itself. Both can be any function that Term accepts. Ascending puts
// the smallest key first.
type TopOptions struct {
	ID, Sort  any
	Ascending bool
}

// TopMonotonic ranks the elements and keeps the top n in a List. If several elements have the same ID, only
// the best-ranked one is kept, even if a worse one is newer. Use it for ranks that only improve over time,
// such as a score that only grows. Elements with equal sort keys are ordered by their own values, smallest
// first.
//
// In a Batch, the result is a sorted List of at most n elements. The List is unsorted in two cases: outside a
// Batch, and in a Compound template that uses Remove or SetRemove. The unsorted List holds up to 2n-1
// elements, possibly with duplicate IDs, and the reader must sort it.
//
//	aggs.TopMonotonic(10, L{"*player", "*score"}, aggs.TopOptions{ID: ops.First, Sort: ops.Last}).Into("$$top")
func TopMonotonic(n, v any, o ...TopOptions) *rama.Expr {
	var opts TopOptions
	if len(o) > 0 {
		opts = o[0]
	}
	return e("TopMonotonic", n, v, opts.ID, opts.Sort, opts.Ascending)
}

// LimitOptions configure Limit. Sort is the variable or expression to sort by, in ascending order
// unless Reverse is set. Index names a variable that receives each row's position, starting from 0.
type LimitOptions struct {
	Sort    any
	Reverse bool
	Index   string
}

// Limit keeps at most n rows of a Batch. Without LimitOptions.Sort, the choice of rows is arbitrary.
// Later statements run once per row, and can use only the variables in vars.
//
// For example, this keeps the ten highest scores:
//
//	aggs.Limit(10, Vars("*player", "*score"), aggs.LimitOptions{Sort: "*score", Reverse: true})
func Limit(n any, vars []any, o ...LimitOptions) *rama.Expr {
	var opts LimitOptions
	if len(o) > 0 {
		opts = o[0]
	}
	return e("Limit", n, vars, opts.Sort, opts.Reverse, opts.Index)
}

type flush struct{}

// FlushRequired makes a [Combiner]'s state count towards the Batch's memory limit. At that limit, the state is spilled
// to disk. Use this option if the state grows with the number of records.
var FlushRequired rama.Option = flush{}

// Combiner returns a custom aggregator. Its first argument is the initial value, or a function that returns
// that value. The combine function merges two values. Either value may be a partial result over many records,
// so the result must not depend on which values are combined first.
//
//	longest := aggs.Combiner("", func(a, b string) string { ... })
//	longest("*word").Into("$$longest")
func Combiner(zero, combine any, o ...rama.Option) func(args ...any) *rama.Expr {
	return rama.NewAggregator(zero, combine, true, len(o) > 0)
}

// Accumulator returns a custom aggregator. init is the initial state, or a function that returns it. step takes the
// current state and a record's values, and returns the new state.
func Accumulator(init, step any) func(args ...any) *rama.Expr {
	return rama.NewAggregator(init, step, false, false)
}

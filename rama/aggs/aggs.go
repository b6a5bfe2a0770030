// Package aggs are the aggregators: each makes one value of many records. With Into it goes on in a PState, as a leaf
// of Compound's template in a place of one:
//
//	aggs.Sum("*cents").Into("$$total")
//	Compound("$$sales", M{"*country": L{aggs.Count(), aggs.Sum("*cents")}})
//
// Where nothing is yet, it begins with what its comment says. It costs the same however much is there already.
package aggs

import "github.com/ramaworkshop/ramaworkshop/rama"

func e(name string, vs ...any) *rama.Expr { return rama.NewExpr("aggs."+name, vs...) }

// Count is the number of records.
//
//	Compound("$$visits", M{"*page": aggs.Count()})
func Count() *rama.Expr { return e("Count") }

// Sum adds numbers up, from 0 on.
func Sum(v any) *rama.Expr { return e("Sum", v) }

// Min is the least of numbers or texts.
func Min(v any) *rama.Expr { return e("Min", v) }

// Max is the greatest of numbers or texts.
func Max(v any) *rama.Expr { return e("Max", v) }

// Avg is the mean of numbers, nil of none. It is for a Batch, which has all of them at once.
//
//	aggs.Avg("*cents").Out("*mean")
func Avg(v any) *rama.Expr { return e("Avg", v) }

// And is the last value when all are true, else the first that is not.
func And(v any) *rama.Expr { return e("And", v) }

// Or is the first value that is true, else the last.
func Or(v any) *rama.Expr { return e("Or", v) }

// First is the first value that is not nil.
func First(v any) *rama.Expr { return e("First", v) }

// Last is the last value.
func Last(v any) *rama.Expr { return e("Last", v) }

// SetAgg is the Set of the values.
func SetAgg(v any) *rama.Expr { return e("SetAgg", v) }

// SetRemove takes a value out of a Set.
func SetRemove(v any) *rama.Expr { return e("SetRemove", v) }

// MultiSet is a Map that says how often each value came.
func MultiSet(v any) *rama.Expr { return e("MultiSet", v) }

// MapAgg is the Map of keys and their latest values.
func MapAgg(k, v any) *rama.Expr { return e("MapAgg", k, v) }

// VecAgg is the List of the values in the order in which they came.
func VecAgg(v any) *rama.Expr { return e("VecAgg", v) }

// Merge is one Map of all Maps; of a key in several the latest value counts.
func Merge(m any) *rama.Expr { return e("Merge", m) }

// Remove takes away what is at its place.
//
//	Compound("$$sessions", M{"*user": aggs.Remove()})
func Remove() *rama.Expr { return e("Remove") }

// TopOptions say what an element of TopMonotonic is: ID makes its identity, Sort what it is sorted by, both of the
// element, with a function as Term takes it. Without Sort it is the element itself. Ascending puts the least first.
type TopOptions struct {
	ID, Sort  any
	Ascending bool
}

// TopMonotonic is a List of the first n elements of a ranking. Of several elements with the same ID, the best ranked is
// kept, so an element's sort key should only move toward the front, as a growing score does. Elements with equal sort
// keys are ordered by their own values, smallest first.
//
// A Batch produces a sorted List of at most n elements. Outside a Batch, or in a template that also has Remove or
// SetRemove, the List holds up to 2n-1 elements in any order, which may share an ID: the reader must sort it.
//
//	aggs.TopMonotonic(10, L{"*player", "*score"}, aggs.TopOptions{ID: ops.First, Sort: ops.Last}).Into("$$top")
func TopMonotonic(n, v any, o ...TopOptions) *rama.Expr {
	var opts TopOptions
	if len(o) > 0 {
		opts = o[0]
	}
	return e("TopMonotonic", n, v, opts.ID, opts.Sort, opts.Ascending)
}

// LimitOptions say which rows Limit keeps: Sort is a variable or an expression, the least of which come first, or with
// Reverse the greatest; Index is a variable for a row's place among them, from 0 on.
type LimitOptions struct {
	Sort    any
	Reverse bool
	Index   string
}

// Limit keeps n rows of a Batch, and of them these variables: what follows runs once for each. Without Sort it keeps
// any.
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

// FlushRequired says that what a Combiner makes grows with the records.
var FlushRequired rama.Option = flush{}

// Combiner makes an aggregator of a function that combines two values, of which each may stand for many records:
// whatever is combined first, the same comes of it. zero is what it begins with, or a function that makes that.
//
//	longest := aggs.Combiner("", func(a, b string) string { ... })
//	longest("*word").Into("$$longest")
func Combiner(zero, combine any, o ...rama.Option) func(args ...any) *rama.Expr {
	return rama.NewAggregator(zero, combine, true, len(o) > 0)
}

// Accumulator makes an aggregator of a function that takes what there is and the values of a record, and returns
// what there is then. init is what it begins with, or a function that makes that.
func Accumulator(init, step any) func(args ...any) *rama.Expr {
	return rama.NewAggregator(init, step, false, false)
}

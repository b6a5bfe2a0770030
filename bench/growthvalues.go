package bench

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// growthOfValues lists the benchmarks that measure how operations scale with the size of a value.
var growthOfValues = benchmarks(
	growth{
		name: "growth-concat", what: "ops.Concat and ops.DropLast pairs/s that add and remove one element of a list of N " +
			"elements", small: 1000, large: 100_000, minRatio: 0.15,
		setup: func(_ context.Context, size int) (func() error, int, func(), error) {
			var l any = longList(size)
			more := value.NewList("x")
			return func() error {
				longer, err := op.Get("Concat").Call([]any{l, more})
				if err == nil {
					l, err = op.Get("DropLast").Call([]any{longer, int64(1)})
				}
				return err
			}, 1, func() {}, nil
		},
	},
	selectGrowth("growth-index-nav", "IndexNav selects/s on a list of N elements", 1, 0.5, nav("IndexNav", int64(500))),
	selectGrowth("growth-srange", "selects/s of a 10-element range from a list of N "+
		"elements", 1, 0.5, nav("SRange", int64(500), int64(510))),
	growth{
		name: "growth-indexed-vals", what: "elements/s reordered in a list of N elements, using IndexedVals to swap " +
			"adjacent pairs", small: 1000, large: 50_000, minRatio: 0.3,
		setup: func(_ context.Context, size int) (func() error, int, func(), error) {
			swap := &path.Func{Name: "swap", Call1: func(_ *path.Env, v any) (any, error) {
				p := v.(*value.List)
				return p.Set(0, p.At(0).(int64)^1), nil
			}}
			c, err := path.Compile([]path.Nav{nav("IndexedVals"), {Name: "Term", Fn: swap}})
			l := longList(size)
			return func() error {
				_, err := c.Transform(&path.Env{}, l)
				return err
			}, size, func() {}, err
		},
	},
)

func longList(size int) *value.List {
	es := make([]any, size)
	for i := range es {
		es[i] = int64(i)
	}
	return value.NewList(es...)
}

// selectGrowth returns a benchmark that runs a select with the path p. It compares a list of 1,000 elements with a list
// of 100,000.
func selectGrowth(name, what string, n int, minRatio float64, p ...path.Nav) growth {
	return growth{
		name: name, what: what, small: 1000, large: 100_000, minRatio: minRatio,
		setup: func(_ context.Context, size int) (func() error, int, func(), error) {
			c, err := path.Compile(p)
			l, e := longList(size), &path.Env{Host: dataflow.NewExec()}
			return func() error {
				_, err := c.SelectAll(e, l)
				return err
			}, n, func() {}, err
		},
	}
}

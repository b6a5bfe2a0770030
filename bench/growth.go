package bench

import (
	"context"
	"fmt"
	"slices"
)

// growths are the benchmarks of growth: what an operation costs where much is there, beside what it costs
// where little is.
var growths = slices.Concat(growthOfRows, growthOfValues, growthOfTasks, growthOfJournals, growthOfGroups)

// growth is one operation at two sizes.
type growth struct {
	name, what   string
	small, large int
	// keeps is how much of its rate the operation has to keep at the large size: about 1 for what costs the
	// same at any size; for work that grows with n the rate is of one of the n.
	keeps float64
	// open prepares a size: op is the operation, which counts as n of them, and end gives back what it took.
	open func(ctx context.Context, size int) (op func() error, n int, end func(), err error)
}

// benchmark makes the figure: the rate at the large size by that at the small one.
func (g growth) benchmark() Benchmark {
	return Benchmark{g.name, func(ctx context.Context) (Figure, error) {
		f := Figure{
			Name: g.name, What: fmt.Sprintf("%s, N = %d", g.what, g.large),
			Peer: fmt.Sprintf("the same with N = %d", g.small), AtLeast: g.keeps,
		}
		small, ns, end, err := g.open(ctx, g.small)
		if err != nil {
			return f, err
		}
		defer end()
		large, nl, end, err := g.open(ctx, g.large)
		if err != nil {
			return f, err
		}
		defer end()
		if f, err = beside(f, large, small); err != nil {
			return f, err
		}
		f.Value, f.PeerValue, f.Ratio = f.Value*float64(nl), f.PeerValue*float64(ns), f.Ratio*float64(nl)/float64(ns)
		return f, nil
	}}
}

// benchmarks makes a benchmark of each.
func benchmarks(gs ...growth) []Benchmark {
	var out []Benchmark
	for _, g := range gs {
		out = append(out, g.benchmark())
	}
	return out
}

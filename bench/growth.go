package bench

import (
	"context"
	"fmt"
	"slices"
)

// growths lists the scalability benchmarks. Each one measures an operation at a small and at a large data size.
var growths = slices.Concat(growthOfRows, growthOfValues, growthOfTasks, growthOfJournals, growthOfGroups)

// growth describes a scalability benchmark, which measures one operation at a small and a large data size.
type growth struct {
	name, what   string
	small, large int
	// minRatio is the lowest acceptable value of (throughput on large data) / (throughput on small data). If the
	// operation processes all the data, throughput is in elements per second.
	minRatio float64
	// setup prepares data of the given size and returns the function to measure. Each call of that function counts as n
	// operations.
	setup func(ctx context.Context, size int) (op func() error, n int, cleanup func(), err error)
}

// benchmark returns a Benchmark that compares the throughput at the data sizes g.small and g.large.
func (g growth) benchmark() Benchmark {
	return Benchmark{g.name, func(ctx context.Context) (Figure, error) {
		f := Figure{
			Name: g.name, What: fmt.Sprintf("%s, N = %d", g.what, g.large),
			Peer: fmt.Sprintf("the same with N = %d", g.small), AtLeast: g.minRatio,
		}
		small, ns, end, err := g.setup(ctx, g.small)
		if err != nil {
			return f, err
		}
		defer end()
		large, nl, end, err := g.setup(ctx, g.large)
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

func benchmarks(gs ...growth) []Benchmark {
	var out []Benchmark
	for _, g := range gs {
		out = append(out, g.benchmark())
	}
	return out
}

package bench

import (
	"context"
	"errors"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// growthOfTasks lists the scalability benchmarks for tasks. They measure how the append rate depends on the number of
// depots, topologies, unfinished records and so on.
var growthOfTasks = benchmarks(
	appendGrowth("grow-declared", "appends/s to one of N depots, where a single topology writes to a separate "+
		"PState for each depot", 5, 1000, manyDepots(1)),
	appendGrowth("grow-topologies", "appends/s to one of N depots, each with its own topology", 5, 500, manyDepots(0)),
	appendGrowth("grow-tasks", "appends/s to one of N tasks on a single thread", 4, 4096, manyTasks),
	appendGrowth("grow-modules", "appends/s to one of N running modules", 2, 200, manyModules),
	appendGrowth("grow-in-flight", "appends/s after N earlier appends, half of which are still being processed",
		10, 5000, manyInFlight),
	appendGrowth("grow-failing", "appends/s after N earlier appends, half of which failed", 10, 5000, manyFailing),
	growth{
		name: "grow-backlog", what: "records/s processed from a backlog of N records", small: 100, large: 20_000,
		minRatio: 0.5, setup: setupBacklog,
	},
)

// appendGrowth returns a benchmark that measures appends to one depot. The launch function must launch a module named
// "M" with a depot named "*in0".
func appendGrowth(
	name, what string, small, large int,
	launch func(ctx context.Context, c *Cluster, n int) (cleanup func(), err error),
) growth {
	return growth{name: name, what: what, small: small, large: large, minRatio: 0.5,
		setup: func(ctx context.Context, n int) (func() error, int, func(), error) {
			c := NewCluster()
			cleanup, err := launch(ctx, c, n)
			if err != nil {
				return nil, 0, nil, errors.Join(err, c.Close())
			}
			depot := c.Depot("M", "*in0")
			return func() error {
					_, err := depot.Append(ctx, record("a"))
					return err
				}, 1, func() {
					if cleanup != nil {
						cleanup()
					}
					c.Close()
				}, nil
		}}
}

// manyDepots returns a function that launches a module with n depots. The module counts each depot's records. If the
// topologies argument is 0, each depot gets its own topology. Otherwise, all depots share one.
func manyDepots(topologies int) func(ctx context.Context, c *Cluster, n int) (func(), error) {
	return func(ctx context.Context, c *Cluster, n int) (func(), error) {
		return nil, c.Launch(ctx, Module("M", func(setup *Setup, ts *Topologies) {
			var s *StreamTopology
			for i := range n {
				if i == 0 || topologies == 0 {
					s = ts.Stream(fmt.Sprint("t", i))
				}
				declareCounter(setup, s, i)
			}
		}), Launch{Tasks: 1})
	}
}

// declareCounter declares a depot, and a PState in which s counts the depot's records by key. The optional statements
// run before each record is counted.
func declareCounter(setup *Setup, s *StreamTopology, i int, before ...Stmt) {
	depot, counts := fmt.Sprint("*in", i), fmt.Sprint("$$counts", i)
	setup.DeclareDepot(depot, HashBy("k"))
	s.DeclarePState(counts, MapSchema(String, Long))
	s.Source(depot, Keys("*k"), append(before, LocalTransform(counts, Key("*k"), NilToVal(0), Term(ops.Inc)))...)
}

func record(k string) M { return M{"k": k} }

func counterModule(name string, before ...Stmt) *ModuleDef {
	return Module(name, func(setup *Setup, ts *Topologies) { declareCounter(setup, ts.Stream("t"), 0, before...) })
}

func manyTasks(ctx context.Context, c *Cluster, n int) (func(), error) {
	return nil, c.Launch(ctx, counterModule("M"), Launch{Tasks: n})
}

func manyModules(ctx context.Context, c *Cluster, n int) (func(), error) {
	for i := range n - 1 {
		if err := c.Launch(ctx, counterModule(fmt.Sprint("M", i)), Launch{Tasks: 1}); err != nil {
			return nil, err
		}
	}
	return nil, c.Launch(ctx, counterModule("M"), Launch{Tasks: 1})
}

// manyInFlight fills a topology with unfinished work: it appends n records, half of which block. The returned function
// unblocks them.
func manyInFlight(ctx context.Context, c *Cluster, n int) (func(), error) {
	done := make(chan struct{})
	wait := func(context.Context) int { <-done; return 0 }
	err := c.Launch(ctx, counterModule("M", If(ops.Eq("*k", "wait"), Async(wait).Out("*n"))), Launch{Tasks: 1})
	return func() { close(done) }, errors.Join(err, appendPairs(ctx, c, n, func(d *Depot) error {
		_, err := d.Append(ctx, record("wait"), AppendAck)
		return err
	}))
}

// manyFailing keeps a topology busy with retries: it appends n records, half of which fail on every attempt.
func manyFailing(ctx context.Context, c *Cluster, n int) (func(), error) {
	m := Module("M", func(setup *Setup, ts *Topologies) {
		setup.SetOption("t", "topology.max.retries", 0)
		declareCounter(setup, ts.Stream("t"), 0, If(ops.Eq("*k", "fail"), Throw("always")))
	})
	return nil, errors.Join(c.Launch(ctx, m, Launch{Tasks: 1}), appendPairs(ctx, c, n, func(d *Depot) error {
		if _, err := d.Append(ctx, record("fail")); err == nil {
			return errors.New("expected the record to fail, but it succeeded")
		}
		return nil
	}))
}

// appendPairs appends n records in pairs. For each pair, it calls appendFirst and then appends an ordinary record.
func appendPairs(ctx context.Context, c *Cluster, n int, appendFirst func(d *Depot) error) error {
	d := c.Depot("M", "*in0")
	for range n / 2 {
		if err := appendFirst(d); err != nil {
			return err
		}
		if _, err := d.Append(ctx, record("a")); err != nil {
			return err
		}
	}
	return nil
}

// setupBacklog returns an operation that appends n records at once and waits for the last one. The topology processes
// only a few records at a time, so a backlog builds up.
func setupBacklog(ctx context.Context, n int) (func() error, int, func(), error) {
	c := NewCluster()
	err := c.Launch(ctx, Module("M", func(setup *Setup, ts *Topologies) {
		setup.SetOption("t", "topology.stream.max.executing.per.task", 50)
		declareCounter(setup, ts.Stream("t"), 0)
	}), Launch{Tasks: 1})
	if err != nil {
		return nil, 0, nil, errors.Join(err, c.Close())
	}
	all := int64(0)
	return func() error {
		all += int64(n)
		for range n {
			c.Depot("M", "*in0").AppendAsync(ctx, record("a"), NoAck)
		}
		for {
			v, err := c.PState("M", "$$counts0").SelectOne(ctx, Key("a"))
			if err != nil || Equal(v, all) {
				return err
			}
		}
	}, n, func() { c.Close() }, nil
}

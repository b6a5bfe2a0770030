package rama_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// recordOrdered simulates a program, running events in the order in which they were created. It returns the journal,
// the sites at which a fault could be injected, and the injected faults.
func recordOrdered(program func(ctx context.Context, c *Cluster) error, faults ...sched.Fault) (
	es []*journal.Entry, sites []sched.Chance, injected []sched.Fault,
) {
	j, plan := journal.NewRecorder(0, nil), sched.NewPlan(1, faults)
	plan.Told = func(c sched.Chance) { sites = append(sites, c) }
	old := runenv.Set(runenv.Settings{
		Journal: j, Seed: 1, Stdout: io.Discard, Scheduler: func(uint64) sched.Scheduler {
			s := sched.NewSim(1)
			s.Ordered, s.Plan = true, plan
			return s
		},
	})
	defer runenv.Set(old)
	c := NewCluster()
	err := program(context.Background(), c)
	if err != nil && len(faults) == 0 {
		panic(err)
	}
	_ = c.Close()
	return j.Entries(), sites, plan.Happened()
}

// allHopsModule uses every kind of statement that moves to another task.
var allHopsModule = Module("Ways", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy("from"))
	setup.DeclareDepot("*out", Random)
	s := topologies.Stream("core")
	s.DeclarePState("$$seen", MapSchema(String, Long))
	s.Source("*in", Keys("*from", "*to"),
		HashPartition("*to"),
		LocalTransform("$$seen", Key("*to"), NilToVal(0), Term(ops.Inc)),
		AllPartition(),
		LocalTransform("$$seen", Key("*from"), NilToVal(0), Term(ops.Inc)),
		GlobalPartition(),
		DepotAppend("*out", "*to"),
	)
	topologies.Query("all", In("*name"), "*n",
		AllPartition(),
		LocalSelect("$$seen", Key("*name"), NilToVal(0)).Out("*one"),
		OriginPartition(),
		aggs.Sum("*one").Out("*n"),
	)
})

func launchAndRun(m *ModuleDef, use func(ctx context.Context, c *Cluster) error) func(context.Context, *Cluster) error {
	return func(ctx context.Context, c *Cluster) error {
		return errors.Join(c.Launch(ctx, m, Launch{Tasks: 4, Threads: 2}), use(ctx, c))
	}
}

// TestFaultSites runs a program once for each possible fault: a lost, duplicated or delayed hop, or a task that stops
// after a write. Up to its fault, each run must be identical to a run without faults.
func TestFaultSites(t *testing.T) {
	for name, program := range map[string]func(context.Context, *Cluster) error{
		"transfers": launchAndRun(transfers, func(ctx context.Context, c *Cluster) error {
			var all error
			for range 4 {
				_, err := c.Depot("Transfers", "*transfers").Append(ctx, M{"from": "ann", "to": "bob"})
				all = errors.Join(all, err)
			}
			return all
		}),
		"ways": launchAndRun(allHopsModule, func(ctx context.Context, c *Cluster) error {
			_, err := c.Depot("Ways", "*in").Append(ctx, M{"from": "ann", "to": "bob"})
			_, queryErr := c.Query("Ways", "all").Invoke(ctx, "ann")
			return errors.Join(err, queryErr)
		}),
		"microbatch": launchAndRun(countWords(), func(ctx context.Context, c *Cluster) error {
			var all error
			for i := range 3 {
				_, err := c.Depot("M", "*in").Append(ctx, fmt.Sprint("w", i))
				all = errors.Join(all, err)
			}
			return errors.Join(all, c.WaitForMicrobatch(ctx, "M", "mb", 3))
		}),
	} {
		t.Run(name, func(t *testing.T) {
			base, sites, _ := recordOrdered(program)
			hops, writes := 0, 0
			for _, c := range sites {
				faults := []sched.Fault{{Kind: sched.Stop, Task: c.Task, N: c.N}}
				writes++
				if c.Task == sched.AnyTask {
					writes--
					hops++
					if c.From != c.To || base[c.From-1].Kind != journal.Hop {
						t.Fatalf("%+v is not where a hop is", c)
					}
					faults = nil
					for _, kind := range []sched.FaultKind{sched.Lose, sched.Double, sched.Delay} {
						faults = append(faults, sched.Fault{Kind: kind, Task: c.Task, N: c.N})
					}
				} else if c.From > c.To+1 {
					t.Fatalf("%+v has no turn", c)
				}
				for _, f := range faults {
					es, _, injected := recordOrdered(program, f)
					if len(injected) != 1 || injected[0] != f {
						t.Fatalf("%s: %v has happened", f, injected)
					}
					for i, e := range base[:c.To] {
						if i >= len(es) || string(journal.Encode(nil, es[i])) != string(journal.Encode(nil, e)) {
							t.Fatalf("%s: entry %d of %d, before it, is %+v and not %+v", f, i+1, c.To, es[i], e)
						}
					}
				}
			}
			if hops == 0 || writes < 3 {
				t.Errorf("%d hops, %d writes", hops, writes)
			}
		})
	}
}

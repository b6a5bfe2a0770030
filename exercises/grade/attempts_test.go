package grade_test

import (
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var batchedCounts = Module("M", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	mb := topologies.Microbatch("t")
	mb.DeclarePState("$$n", MapSchema(String, Long))
	mb.Source("*in", "%in",
		Invoke("%in").Out(Keys("*k")),
		HashPartition("*k"),
		LocalTransform("$$n", Key("*k"), NilToVal(0), Term(ops.Inc)),
	)
})

func mustPass(t *testing.T, grader func(g *grade.T)) {
	t.Helper()
	if r := grade.Run(t.Context(), grader, grade.Options{}); r.Status != grade.Passed {
		t.Errorf("%+v", r)
	}
}

func mustLaunch(g *grade.T, m *ModuleDef, opts ...ClusterOption) *Cluster {
	c := g.ClusterWith(opts...)
	g.NoError("launch", c.Launch(g.Context(), m, Launch{Tasks: 4, Threads: 2}))
	return c
}

func TestRetried(t *testing.T) {
	for _, m := range []*ModuleDef{twoPlaces, batchedCounts} {
		mustPass(t, func(g *grade.T) {
			for _, run := range []struct {
				faults  string
				retried bool
			}{{"lose hop 1", true}, {"delay hop 1", false}} {
				c := mustLaunch(g, m, Faults(run.faults))
				for range 2 {
					// Ignore the error, because a lost hop makes the append fail.
					_, _ = g.Deliver(c.Depot("M", "*in"), M{"k": "a", "l": "b"})
				}
				g.Pass(2 * time.Minute)
				g.Check(run.faults, func(k *grade.C) { k.Equal(g.Retried(), run.retried, "Retried") })
			}
		})
	}
}

func TestFailing(t *testing.T) {
	mustPass(t, func(g *grade.T) {
		in := mustLaunch(g, incrementModule(), Faults("lose hop 1")).Depot("M", "*in")
		for _, record := range []any{1, "not a number"} {
			_, err := g.Deliver(in, record)
			g.Pass(2 * time.Minute)
			g.Check("failing", func(k *grade.C) {
				k.True(err != nil, "the first attempt to process %v must fail", record)
				k.Equal(g.Failing(), record != 1, "Failing after %v", record)
			})
		}
	})
}

func TestHopTo(t *testing.T) {
	mustPass(t, func(g *grade.T) {
		_, err := mustLaunch(g, twoPlaces).Depot("M", "*in").Append(g.Context(), M{"k": "a", "l": "b"})
		g.NoError("append", err)
		writes := g.Writes("$$n")
		_, first := g.HopTo(writes[0])
		h, last := g.HopTo(writes[len(writes)-1])
		g.Check("hops", func(k *grade.C) { k.Equal(L{first, last, h.Why, h.Key}, L{false, true, "HashPartition", "b"}, "") })
	})
}

func TestTogether(t *testing.T) {
	mustPass(t, func(g *grade.T) {
		c := mustLaunch(g, batchedCounts)
		g.Together(c, batchedCounts, func() {
			for range 3 {
				_, err := c.Depot("M", "*in").Append(g.Context(), M{"k": "a"})
				g.NoError("append", err)
				g.Pass(time.Second)
			}
			g.Check("paused", func(k *grade.C) { k.Equal(len(g.Writes("$$n")), 0, "writes") })
		})
		g.NoError("resumed", c.WaitForMicrobatch(g.Context(), "M", "t", 3))
		g.Check("batched", func(k *grade.C) {
			k.Equal(L{g.Batched(batchedCounts, "$$n"), g.Batched(batchedCounts, "$$x"), g.Batched(twoPlaces, "")},
				L{true, false, false}, "Batched")
		})
	})
}

// incrementModule returns a test module. The line directive makes its code appear to be in the learner's main.go.
func incrementModule() *ModuleDef {
//line main.go:1
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		topologies.Stream("t").Source("*in", "*k", HashPartition("*k"), ops.Inc("*k").Out("*n"))
	})
}

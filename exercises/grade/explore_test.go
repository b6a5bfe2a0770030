package grade_test

import (
	"context"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// exploreCounter returns a grader that injects faults into a counter module, which is not idempotent. The grader fails
// if the count exceeds limit. It stores the number of simulated runs in *runs.
func exploreCounter(limit int64, readsJournal bool, runs *int, beforeRun ...func(*grade.T)) func(*grade.T) {
	m := rama.Module("Counter", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*in", rama.Random)
		s := topologies.Stream("count")
		s.DeclarePState("$$n", rama.MapSchema(rama.String, rama.Long))
		s.Source("*in", "*key", rama.HashPartition("*key"),
			rama.LocalTransform("$$n", rama.Key("*key"), rama.NilToVal(0), rama.Term(ops.Inc)), rama.AllPartition())
	})
	return func(t *grade.T) {
		*runs = t.Explore("stop; lose", 1, func(t *grade.T) {
			for _, f := range beforeRun {
				f(t)
			}
			c := t.Cluster()
			t.WithoutFaults(func() {
				t.NoError("it launches", c.Launch(t.Context(), m, rama.Launch{Tasks: 2, Threads: 2}))
				_, err := t.Deliver(c.Depot("Counter", "*in"), "setup")
				t.NoError("it appends", err)
			})
			_, _ = t.Deliver(c.Depot("Counter", "*in"), "a")
			settled := t.Settle()
			counts := map[string]int64{}
			for _, key := range []string{"setup", "a"} {
				var n int64
				t.NoError("it reads", c.PState("Counter", "$$n").SelectInto(t.Context(), &n, rama.Key(key)))
				counts[key] = n
			}
			t.Check("it counts", func(k *grade.C) {
				k.True(settled && counts["setup"] == 1 && counts["a"] >= 1, "wrong counts: %v", counts)
				if readsJournal {
					k.Equal(len(t.Records("*in")), 2, "records")
				}
				if counts["a"] > limit {
					k.Fail("twice", "%d writes.", len(t.Writes("$$n")))
				}
			})
		})
	}
}

func TestExplorePasses(t *testing.T) {
	for _, readsJournal := range []bool{false, true} {
		runs, progress := 0, 0
		r := grade.Run(t.Context(), exploreCounter(2, readsJournal, &runs),
			grade.Options{Progress: func(sched.Coverage) { progress++ }})
		if r.Status != grade.Passed || len(r.Checks) != 4 || runs < 4 || progress != runs {
			t.Errorf("%d runs, %d reports: %+v", runs, progress, r)
		}
	}
}

func TestExploreReturnsTheFailedRun(t *testing.T) {
	var entries []*journal.Entry
	r := grade.Run(t.Context(), exploreCounter(1, false, new(int)),
		grade.Options{Journal: func(es []*journal.Entry) { entries = es }})
	c := r.Checks[len(r.Checks)-1]
	if r.Status != grade.NotYet || c.Code != "twice" || c.Finding != "3 writes.\nFaults injected: "+c.Faults+"." {
		t.Fatalf("%+v", r)
	}
	if e := entries[c.Event-1]; e.Kind != journal.Fault || e.Text != c.Faults {
		t.Errorf("the check has the faults %q and points to %+v", c.Faults, e)
	}
}

func TestIncompleteExploreDoesNotPass(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	// A cancellation passes through a time limit asynchronously, so the search could finish before it arrives.
	grader := exploreCounter(2, false, new(int), func(t *grade.T) {
		if ctx.Err() != nil {
			<-t.Context().Done()
		}
	})
	r := grade.Run(ctx, grader, grade.Options{Progress: func(c sched.Coverage) {
		if c.Runs() == 3 {
			cancel()
		}
	}})
	if r.Status != grade.CouldNotJudge || !strings.Contains(r.Reason, "covered 1 run with no fault, 2 of ") {
		t.Errorf("%+v", r)
	}
}

// A definition can have side effects, so no launch may reuse the result of an earlier one.
func TestEveryLaunchCallsTheDefinition(t *testing.T) {
	defined, launched := 0, 0
	m := rama.Module("Numbered", func(setup *rama.Setup, topologies *rama.Topologies) {
		defined++
		setup.DeclareDepot("*in", rama.Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$version", rama.Long, rama.Global)
		s.Source("*in", "*record", rama.GlobalPartition(), rama.LocalTransform("$$version", rama.TermVal(defined)))
	})
	r := grade.Run(t.Context(), func(t *grade.T) {
		t.Explore("stop; lose", 1, func(t *grade.T) {
			c := t.Cluster()
			t.WithoutFaults(func() { t.NoError("it launches", c.Launch(t.Context(), m, rama.Launch{Tasks: 2, Threads: 2})) })
			launched++
			_, _ = t.Deliver(c.Depot("Numbered", "*in"), "a")
			t.Settle()
			version, err := c.PState("Numbered", "$$version").SelectOne(t.Context(), rama.Stay)
			t.NoError("it reads", err)
			t.Check("it runs the latest definition", func(k *grade.C) { k.Equal(version, launched, "the version") })
		})
	}, grade.Options{})
	if r.Status != grade.Passed || launched < 3 || defined != launched {
		t.Errorf("%d definitions for %d launches: %+v", defined, launched, r)
	}
}

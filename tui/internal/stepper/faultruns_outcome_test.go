package stepper

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// countsRun simulates a word count with the given faults, and returns the recorded run. It uses a microbatch topology
// if micro is true, and a stream topology otherwise. The run stops at the first error.
func countsRun(t *testing.T, micro bool, faults string) Ran {
	t.Helper()
	parsed, err := sched.ParseFaults(faults)
	if err != nil && faults != "" {
		t.Fatal(err)
	}
	m := rama.Module("Counts", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*words", rama.Random)
		body := []rama.Stmt{
			rama.HashPartition("*word"),
			rama.LocalTransform("$$counts", rama.Key("*word"), rama.NilToVal(0), rama.Term(ops.Inc)),
		}
		if micro {
			b := topologies.Microbatch("count")
			b.DeclarePState("$$counts", rama.MapSchema(rama.String, rama.Long))
			b.Source("*words", "%words", append([]rama.Stmt{rama.Invoke("%words").Out("*word")}, body...)...)
			return
		}
		s := topologies.Stream("count")
		s.DeclarePState("$$counts", rama.MapSchema(rama.String, rama.Long))
		s.Source("*words", "*word", body...)
	})
	j, plan := journal.NewRecorder(0, nil), sched.NewPlan(1, parsed)
	defer runenv.Set(runenv.Set(runenv.Settings{
		Journal: j, Seed: 1, Stdout: io.Discard, Scheduler: func(uint64) sched.Scheduler {
			s := sched.NewSim(1)
			s.Ordered, s.Plan = true, plan
			return s
		},
	}))
	ctx := context.Background()
	c := rama.NewCluster()
	err = c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2})
	for i := 0; i < 6 && err == nil; i++ {
		_, err = c.Depot("Counts", "*words").Append(ctx, fmt.Sprint("word", i%2))
	}
	if err == nil && micro {
		err = c.WaitForMicrobatch(ctx, "Counts", "count", 6)
	}
	r := &Repeat{Faults: faults}
	if err != nil {
		r.Wrong = err.Error()
	}
	_ = c.Close()
	return Ran{Journal: j.Entries(), Repeat: r}
}

// TestOutcomeNamesTheCause checks that the summary of a fault explains its result. For example, it must say that the
// program failed because an append returned an error, or that a microbatch dropped a duplicate message.
func TestOutcomeNamesTheCause(t *testing.T) {
	for _, c := range []struct {
		micro bool
		fault sched.Fault
		want  []string
	}{
		{false, sched.Fault{Kind: sched.Lose, Task: sched.AnyTask, N: 1}, []string{
			"The data differs, but the program did not finish. If hop 1 is lost, the program fails because an append returned an error.",
			"The append of *words #0 of task", "When the run ends, $$counts[\"word",
		}},
		{true, sched.Fault{Kind: sched.Double, Task: sched.AnyTask, N: 2}, []string{
			"The data survived. If hop 2 is duplicated, every PState ends up the same as in the original run.",
			"The duplicate was dropped: a microbatch processes each message exactly once.",
		}},
		{false, sched.Fault{Kind: sched.Double, Task: sched.AnyTask, N: 2}, []string{
			"The data did not survive unchanged. If hop 2 is duplicated, $$counts[\"word",
		}},
	} {
		faulty := countsRun(t, c.micro, c.fault.String())
		original, at, hops := countsRun(t, c.micro, ""), 0, 0
		for ; hops < c.fault.N; at++ {
			if original.Journal[at].Kind == journal.Hop {
				hops++
			}
		}
		got := NewFaultRuns(original, faulty, c.fault, at).Outcome
		if len(got) < len(c.want) {
			t.Errorf("%v: %q", c.fault, got)
			continue
		}
		for i, w := range c.want {
			if !strings.HasPrefix(got[i], w) {
				t.Errorf("%v: sentence %d is %q, not %q", c.fault, i, got[i], w)
			}
		}
		for _, e := range faulty.Journal {
			if e.Kind == journal.Fault &&
				c.micro != strings.Contains(Entries(faulty.Journal).Describe(e), "drops the duplicate") {
				t.Errorf("%v is told as %s", c.fault, Entries(faulty.Journal).Describe(e))
			}
		}
	}
}

// TestTaskNumbersInComparison checks that the comparison shows four-digit task numbers in full.
func TestTaskNumbersInComparison(t *testing.T) {
	ran := Ran{Journal: tuitest.Clicks(4096, 3), Repeat: &Repeat{}}
	v := NewFaultRunsView(NewFaultRuns(ran, ran, sched.Fault{}, 0))
	if got := v.entryCell(AlignedRow{Pos: [2]int{2, 2}}, Faulty, 60); !strings.Contains(got, "t4095 append") {
		t.Errorf("got %q", got)
	}
}

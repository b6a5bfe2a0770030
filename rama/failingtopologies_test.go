package rama_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// failOnBadModule has a stream topology and a microbatch topology, which both fail on the record "bad".
var failOnBadModule = Module("Some", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy(ops.Identity))
	s := topologies.Stream("s")
	s.DeclarePState("$$s", MapSchema(String, Long))
	s.Source("*in", "*x", HashPartition("*x"),
		If(ops.Eq("*x", "bad"), Throw("no stream of that")),
		LocalTransform("$$s", Key("*x"), NilToVal(0), Term(ops.Inc)))
	mb := topologies.Microbatch("mb")
	mb.DeclarePState("$$mb", MapSchema(String, Long))
	mb.Source("*in", "%xs", Invoke("%xs").Out("*x"), HashPartition("*x"),
		If(ops.Eq("*x", "bad"), Throw("no batch of that")),
		LocalTransform("$$mb", Key("*x"), NilToVal(0), Term(ops.Inc)))
})

// TestSimFailingTopologies checks that listing the failing topologies does not affect a simulated run. The listing must
// work both while the simulation is running and while it is idle.
func TestSimFailingTopologies(t *testing.T) {
	run := func(seed uint64, poll bool) (journalDump string, sawFailure bool) {
		j := journal.NewRecorder(0, nil)
		env := runenv.Settings{Journal: j, Seed: seed, Scheduler: func(n uint64) sched.Scheduler {
			s := sched.NewSim(n)
			s.Plan = sched.NewPlan(n, []sched.Fault{{Kind: sched.Delay, Task: sched.AnyTask}, {Kind: sched.Stop, Task: sched.AnyTask}})
			return s
		}}
		var listFailing func(within time.Duration) []dataflow.Mistake
		stop, stopped := make(chan struct{}), make(chan struct{})
		env.Opened = func(f func(time.Duration) []dataflow.Mistake) func() {
			listFailing = f
			return func() {}
		}
		defer runenv.Set(runenv.Set(env))
		c := NewCluster()
		if err := c.Launch(t.Context(), failOnBadModule, Launch{Tasks: 4, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		go func() {
			defer close(stopped)
			for poll {
				select {
				case <-stop:
					return
				default:
					sawFailure = len(listFailing(time.Second)) > 0 || sawFailure
				}
			}
		}()
		for i := range 40 {
			x := fmt.Sprint(i % 5)
			if i == 20 {
				x = "bad"
			}
			// Ignore the error, because an injected crash can fail the append.
			_, _ = c.Depot("Some", "*in").Append(context.Background(), x)
		}
		close(stop)
		<-stopped
		if poll {
			failures := listFailing(time.Second)
			if len(failures) == 0 || !strings.HasSuffix(failures[0].Text, " of that") {
				t.Errorf("seed %d: at the end it tells %v", seed, failures)
			}
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		return journalText(j.Entries()), sawFailure
	}
	seen := false
	for seed := range uint64(20) {
		want, _ := run(seed+1, false)
		got, saw := run(seed+1, true)
		if seen = seen || saw; got != want {
			t.Errorf("seed %d has another history when somebody looks", seed+1)
		}
	}
	if !seen {
		t.Error("nobody saw a topology fail while it ran")
	}
}

package rama_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// runOrdered runs f in a simulation with the given faults, and returns the journal. As in the stepper, events run in
// the order in which they were caused.
func runOrdered(t *testing.T, faults string, f func(c *Cluster, sim *sched.Sim)) []*journal.Entry {
	t.Helper()
	j, sim := journal.NewRecorder(0, nil), sched.NewSim(1)
	sim.Ordered = true
	defer runenv.Set(runenv.Set(runenv.Settings{
		Seed: 1, Journal: j, Scheduler: func(uint64) sched.Scheduler { return sim },
	}))
	var opts []ClusterOption
	if faults != "" {
		opts = append(opts, Faults(faults))
	}
	c := NewCluster(opts...)
	f(c, sim)
	must(t, c.Close())
	return j.Entries()
}

// keyCounter returns a module that counts how often each record occurs. Its topology has no hops.
func keyCounter() *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("t")
		counts(s)
		s.Source("*in", "*k", inc("*k"))
	})
}

// replicaSteps formats each journal entry of kind Replica as the replica's ID followed by its action. If a fault was
// injected, the entries before the first fault are omitted.
func replicaSteps(es []*journal.Entry) string {
	var steps []string
	for _, e := range es[max(0, slices.IndexFunc(es, func(e *journal.Entry) bool { return e.Kind == journal.Fault })):] {
		if e.Kind == journal.Replica {
			steps = append(steps, fmt.Sprint(e.To, " ", e.Why))
		}
	}
	return strings.Join(steps, ", ")
}

func TestFailoverJournal(t *testing.T) {
	for faults, want := range map[string]string{
		"": "1 times-out, 1 campaigns, 2 votes, 3 votes, 1 wins, 2 follows, 3 follows, 1 serves",
		"crash leader after write 1": "1 crashes, 2 times-out, 2 campaigns, 3 votes, 2 wins, 3 follows, 2 serves, " +
			"2 receives, 1 restarts, 1 follows, 1 catches-up",
		"partition leader after write 1": "1 partitioned, 2 times-out, 2 campaigns, 3 votes, 2 wins, 3 follows, " +
			"2 discards, 2 serves, 2 receives, 1 steps-down, 1 reconnects, 1 follows, 1 catches-up",
		"partition follower after write 1": "2 partitioned, 2 times-out, 2 reconnects, 2 follows, 2 catches-up",
	} {
		es := runOrdered(t, faults, func(c *Cluster, _ *sched.Sim) {
			must(t, c.Launch(t.Context(), keyCounter(), Launch{Tasks: 1, ReplicationFactor: 3}))
			for range 3 {
				_, err := c.Depot("M", "*in").Append(t.Context(), "a")
				must(t, err)
			}
		})
		if got := replicaSteps(es); got != want {
			t.Errorf("%q: the replicas took the steps\n%s\nwant\n%s", faults, got, want)
		}
		m := journal.At(es, len(es)).Modules["M"]
		p := m.PStates["$$n"]
		if n := m.Depots["*in"].Count(0); n != 3 || !Equal(p.Tasks[0], M{"a": 3}) || p.Uncommitted(0) {
			t.Errorf("%q: the journal ends with %d records and the PState %v", faults, n, p.Tasks[0])
		}
		checkReplay(t, es)
	}
}

// checkReplay checks that the replica states in a journal survive encoding. It also checks that stepping backward shows
// the same states as stepping forward.
func checkReplay(t *testing.T, es []*journal.Entry) {
	t.Helper()
	fold := journal.NewFold()
	fold.Remember()
	var states [][][]journal.ReplicaState
	for _, e := range es {
		decoded, _, err := journal.Decode(journal.Encode(nil, e))
		must(t, err)
		fold.Apply(decoded)
		states = append(states, fold.Modules["M"].Groups())
	}
	for n := len(es); n > 0; n-- {
		want := journal.At(es, n).Modules["M"].Groups()
		if got := fold.Modules["M"].Groups(); len(want) == 0 || !reflect.DeepEqual(got, want) ||
			!reflect.DeepEqual(states[n-1], want) {
			t.Fatalf("entry %d: %v going forward and %v going back, want %v", n, states[n-1], got, want)
		}
		fold.Back()
	}
}

// TestFailoverAfterEachWrite injects a crash or a network partition after the nth write, for small values of n. It
// checks that no append fails, and that no record is lost or duplicated.
func TestFailoverAfterEachWrite(t *testing.T) {
	const records = 6
	for _, kind := range []sched.FaultKind{sched.Stop, sched.CrashLeader, sched.PartitionLeader, sched.PartitionFollower} {
		for n := 1; n <= suite.Size(1, 4); n++ {
			fault := sched.Fault{Kind: kind, Task: sched.AnyTask, N: n}.String()
			runOrdered(t, fault, func(c *Cluster, sim *sched.Sim) {
				must(t, c.Launch(t.Context(), ledgerModule(false), twoGroups))
				if err := errors.Join(appendRecords(t, c, 0, records), checkLedger(t, c, sim, records)); err != nil {
					t.Errorf("%s: %v", fault, err)
				}
			})
		}
	}
}

// TestFenceDropsLateHop checks that a worker drops a message from a deposed leader. In the test, a network partition
// delays the leader's hop message until another replica has become leader.
func TestFenceDropsLateHop(t *testing.T) {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random, Global)
		s := topologies.Stream("t")
		counts(s)
		s.Source("*in", "*k", DirectPartition(1), inc("*k"))
	})
	for disabled, want := range map[bool]int64{false: 1, true: 2} {
		runOrdered(t, "partition leader of task 0 after write 1", func(c *Cluster, sim *sched.Sim) {
			sim.Disabled.Fence = disabled
			must(t, c.Launch(t.Context(), m, Launch{Tasks: 2, Threads: 2, Workers: 2, ReplicationFactor: 3}))
			_, err := c.Depot("M", "*in").Append(t.Context(), "a")
			must(t, err)
			sim.Advance(10_000)
			if got := total(t, c, 2, "a"); got != want {
				t.Errorf("fence disabled: %v; the hop ran %d times, want %d", disabled, got, want)
			}
		})
	}
}

// TestIdleReplicas checks that the heartbeats of idle replicas do not keep the simulation busy. The simulation must
// still detect a call that can never complete, and advancing the time must stay cheap.
func TestIdleReplicas(t *testing.T) {
	runOrdered(t, "crash leader after write 1", func(c *Cluster, sim *sched.Sim) {
		must(t, c.Launch(t.Context(), keyCounter(), oneGroup))
		_, err := c.Depot("M", "*in").Append(t.Context(), "a")
		must(t, err)
		sim.Advance(100 * 365 * 24 * time.Hour.Milliseconds())
		if _, err := sim.Wait(t.Context(), task.NewFuture()); !errors.Is(err, sched.ErrStuck) {
			t.Errorf("a call that nothing answers returned %v", err)
		}
	})
}

func TestFailoverWhileTimeIsHeld(t *testing.T) {
	_, c := launchWithSimTime(t, []ClusterOption{Faults("crash leader after write 1; partition leader after write 3")})
	must(t, c.Launch(t.Context(), ledgerModule(false), oneGroup))
	must(t, errors.Join(appendRecords(t, c, 0, 10), c.WaitForMicrobatch(t.Context(), "M", "mb", 10)))
	if n, err := c.PState("M", "$$n").SelectOne(t.Context(), Key(0)); !Equal(n, 2) || NowMillis() != 0 {
		t.Errorf("counted %v records (%v), and the time is %d", n, err, NowMillis())
	}
	must(t, c.Close())
}

// TestReplicatedOnDisk checks that committed data survives when a cluster is reopened from disk. The first two runs
// simulate replication and a failover. The third reopens the data without replication.
func TestReplicatedOnDisk(t *testing.T) {
	t.Parallel()
	dir := OnDisk(t.TempDir())
	failover := Faults("partition leader after write 1")
	for i, opts := range [][]ClusterOption{{dir, failover}, {dir, failover}, {dir}} {
		c := NewCluster(opts...)
		must(t, c.Launch(t.Context(), keyCounter(), Launch{Tasks: 1, ReplicationFactor: 3}))
		for range 2 {
			_, err := c.Depot("M", "*in").Append(t.Context(), "a")
			must(t, err)
		}
		if n := total(t, c, 1, "a"); n != int64(2*i+2) {
			t.Errorf("run %d counted %d records", i+1, n)
		}
		must(t, c.Close())
	}
}

// TestFailedUpdateOfReplicas checks that the old version of a replicated module restarts if the new version cannot
// start.
func TestFailedUpdateOfReplicas(t *testing.T) {
	broken := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		setup.DeclareTaskGlobal("*g", func(int) any { panic("no connection") })
		s := topologies.Stream("t")
		counts(s)
		s.Source("*in", "*k", LocalTransform("$$n", Key("*k"), Term(ops.Dec)))
	})
	runOrdered(t, "crash leader after write 1", func(c *Cluster, _ *sched.Sim) {
		must(t, c.Launch(t.Context(), keyCounter(), Launch{Tasks: 2, Threads: 2, Workers: 2, ReplicationFactor: 3}))
		c.Depot("M", "*in").AppendAsync(t.Context(), "a")
		if err := c.Update(t.Context(), broken); err == nil || !strings.Contains(err.Error(), "no connection") {
			t.Errorf("the update returned %v", err)
		}
		_, err := c.Depot("M", "*in").Append(t.Context(), "a")
		if n := total(t, c, 2, "a"); n != 2 || err != nil {
			t.Errorf("counted %d records: %v", n, err)
		}
	})
}

func TestReplicationMistakes(t *testing.T) {
	c := NewCluster(Faults("crash leader"))
	for _, factor := range []int{-1, 10} {
		err := c.Launch(t.Context(), keyCounter(), Launch{Tasks: 1, ReplicationFactor: factor})
		if !errors.Is(err, ErrParallelism) {
			t.Errorf("factor %d: %v", factor, err)
		}
	}
	must(t, c.Launch(t.Context(), keyCounter(), Launch{Tasks: 1, ReplicationFactor: 1}))
	if err := c.Close(); err == nil || !strings.Contains(err.Error(), "no module is replicated") {
		t.Errorf("Close returned %v", err)
	}
}

package rama_test

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// launchRunning launches a module on one thread that runs the statement for each record of *in.
func launchRunning(t *testing.T, c *Cluster, s Stmt) {
	must(t, c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		setup.DeclareDepot("*log", Random, DepotMigration("numbers", func(v any) any { return v.(int64) }))
		stream := topologies.Stream("s")
		stream.DeclarePState("$$p", MapSchema(Long, Long))
		stream.Source("*in", "*v", s)
	}), Launch{Tasks: 1}))
}

func TestTopologyAppendsToFullQueue(t *testing.T) {
	t.Parallel()
	for name, statement := range map[string]func(log func()) Stmt{
		"Call":  func(log func()) Stmt { return Call(log) },
		"Async": func(log func()) Stmt { return Async(func(context.Context) (any, error) { log(); return nil, nil }) },
		"goroutine": func(log func()) Stmt {
			return Call(func() {
				var logging sync.WaitGroup
				logging.Go(log)
				logging.Wait()
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "goroutine" {
				suite.OnlyLong(t) // the queue grows only after a stall of 10 seconds
			}
			ctx, cancel := context.WithTimeout(t.Context(), suite.Patience)
			defer cancel()
			c := NewCluster()
			Engine(c).(*engine.Cluster).SetMaxBacklog(1)
			log := c.Depot("M", "*log")
			launchRunning(t, c, statement(func() { log.AppendAsync(ctx, 1, NoAck) }))
			const records = 50
			for range records {
				_, err := c.Depot("M", "*in").AppendAsync(ctx, 1).Wait(ctx)
				must(t, err)
			}
			_, err := log.Append(ctx, 1) // follows the topology's records
			must(t, err)
			if info, err := log.PartitionInfo(ctx, 0); err != nil || info.End != records+1 {
				t.Errorf("the log has %d records, want %d: %v", info.End, records+1, err)
			}
			must(t, c.Close())
		})
	}
}

var callsThatWait = map[string]func(c *Cluster) error{
	"Append": func(c *Cluster) error {
		_, err := c.Depot("M", "*log").Append(context.Background(), 1)
		return err
	},
	"Wait": func(c *Cluster) error {
		_, err := c.Depot("M", "*log").AppendAsync(context.Background(), 1).Wait(context.Background())
		return err
	},
	"Select": func(c *Cluster) error {
		_, err := c.PState("M", "$$p").Select(context.Background(), Key(1))
		return err
	},
	"Proxy": func(c *Cluster) error {
		_, err := c.PState("M", "$$p").Proxy(context.Background(), []Nav{Key(1)}, nil)
		return err
	},
	"Close": (*Cluster).Close,
}

func TestTopologyWaitsForItsOwnThread(t *testing.T) {
	for name, call := range callsThatWait {
		synctest.Test(t, func(t *testing.T) {
			c, result := NewCluster(), make(chan error, 1)
			launchRunning(t, c, Call(sync.OnceFunc(func() { result <- call(c) })))
			time.Sleep(time.Second) // virtual; the watchdog does not see a turn that begins at time 0
			// This call waits for as long, but blocks no thread, so it must succeed.
			_, err := c.Depot("M", "*in").Append(t.Context(), 1, AppendAck)
			must(t, err)
			if err := <-result; !errors.Is(err, sched.ErrBlocksThread) {
				t.Errorf("%s returns %v", name, err)
			}
			must(t, c.Close())
		})
	}
}

func TestTopologyWaitsForItsOwnRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, own, result := NewCluster(), make(chan *Future, 1), make(chan error, 1)
		defer c.Close()
		launchRunning(t, c, Call(sync.OnceFunc(func() {
			_, err := (<-own).Wait(context.Background())
			result <- err
		})))
		own <- c.Depot("M", "*in").AppendAsync(t.Context(), 1)
		if err := <-result; !errors.Is(err, sched.ErrBlocksThread) {
			t.Errorf("Wait returns %v", err)
		}
	})
}

// twoSided returns a module that runs front for the records of *front, on task 0, and back for those of *back, on
// task 1.
func twoSided(name string, front, back Stmt) *ModuleDef {
	return Module(name, func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*front", PartitionBy(func(any, int) int { return 0 }))
		setup.DeclareDepot("*back", PartitionBy(func(any, int) int { return 1 }))
		topologies.Stream("front").Source("*front", "*v", front)
		topologies.Stream("back").Source("*back", "*v", back)
	})
}

// TestTopologyWaitsForOthers makes slow calls that block a thread, but do not need it. Other requests wait for both
// threads meanwhile.
func TestTopologyWaitsForOthers(t *testing.T) {
	for _, test := range []struct {
		module, call string
		otherCluster bool
	}{
		{"M", "Append", false}, {"Other", "Append", false}, {"M", "Append", true},
		{"Other", "Update", false}, {"Other", "Destroy", false}, {"M", "Close", true},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, c, result := context.Background(), NewCluster(), make(chan error, 1)
			defer c.Close()
			target := c
			if test.otherCluster {
				target = NewCluster()
				defer target.Close()
			}
			slow := Call(sync.OnceFunc(func() { time.Sleep(time.Hour) })) // virtual
			callee, back := twoSided(test.module, slow, slow), target.Depot(test.module, "*back")
			call := sync.OnceFunc(func() {
				var err error
				switch test.call {
				case "Append":
					_, err = back.Append(ctx, "forwarded")
				case "Update":
					err = target.Update(ctx, callee)
				case "Destroy":
					err = target.Destroy(ctx, test.module)
				case "Close":
					err = target.Close()
				}
				result <- err
			})
			must(t, c.Launch(ctx, twoSided("M", Call(call), slow), Launch{Tasks: 2, Threads: 2}))
			if test.otherCluster || test.module != "M" {
				must(t, target.Launch(ctx, callee, Launch{Tasks: 2, Threads: 2}))
			}
			for _, d := range []*Depot{back, c.Depot("M", "*front"), c.Depot("M", "*front")} {
				go d.Append(ctx, "blocked")
				synctest.Wait()
			}
			if err := <-result; err != nil {
				t.Errorf("%+v: %v", test, err)
			}
		})
	}
}

// An update holds back new requests until every thread has stopped, so even a call to another thread cannot finish.
func TestTopologyCallsItsModuleDuringUpdate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, result := NewCluster(), make(chan error, 1)
		defer c.Close()
		m := twoSided("M", Call(sync.OnceFunc(func() {
			time.Sleep(time.Second) // virtual
			_, err := c.Depot("M", "*back").Append(context.Background(), 1)
			result <- err
		})), Call(func() {}))
		must(t, c.Launch(t.Context(), m, Launch{Tasks: 2, Threads: 2}))
		go c.Depot("M", "*front").Append(t.Context(), 1) // Update would first wait for an AppendAsync
		synctest.Wait()
		must(t, c.Update(t.Context(), m))
		if err := <-result; !errors.Is(err, sched.ErrBlocksThread) {
			t.Errorf("Append returns %v", err)
		}
	})
}

// A queued record can launch a module while an update waits for that record.
func TestQueuedRecordLaunchesDuringUpdate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, result := NewCluster(), make(chan error, 1)
		defer c.Close()
		slow := Call(func() { time.Sleep(4 * time.Second) }) // virtual
		launches := Call(func() {
			result <- c.Launch(t.Context(), twoSided("Other", Call(func() {}), Call(func() {})), Launch{Tasks: 2})
		})
		m := twoSided("M", slow, launches)
		must(t, c.Launch(t.Context(), m, Launch{Tasks: 2, Threads: 1}))
		c.Depot("M", "*front").AppendAsync(t.Context(), 1)
		synctest.Wait()
		c.Depot("M", "*back").AppendAsync(t.Context(), 1)
		must(t, c.Update(t.Context(), m))
		must(t, <-result)
	})
}

// An update ends a deadlock between two threads, although they never answer the appends that it waits for.
func TestUpdateEndsADeadlockOfTwoThreads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, results := NewCluster(), make(chan error, 2)
		defer c.Close()
		appendTo := func(depot string) Stmt {
			return Call(sync.OnceFunc(func() {
				time.Sleep(time.Second) // virtual
				_, err := c.Depot("M", depot).Append(context.Background(), 1)
				results <- err
			}))
		}
		must(t, c.Launch(t.Context(), twoSided("M", appendTo("*back"), appendTo("*front")), Launch{Tasks: 2, Threads: 2}))
		c.Depot("M", "*front").AppendAsync(t.Context(), 1)
		c.Depot("M", "*back").AppendAsync(t.Context(), 1)
		synctest.Wait()
		must(t, c.Update(t.Context(), twoSided("M", Call(func() {}), Call(func() {}))))
		if err := errors.Join(<-results, <-results); !errors.Is(err, sched.ErrBlocksThread) {
			t.Errorf("the appends return %v", err)
		}
	})
}

// TestTopologiesShareASimulation calls a simulation from real and simulated clusters at once.
func TestTopologiesShareASimulation(t *testing.T) {
	simulated := NewCluster(Seed(1))
	defer simulated.Close()
	launchRunning(t, simulated, Call(runtime.Gosched))
	var callers sync.WaitGroup
	defer callers.Wait()
	for _, c := range []*Cluster{NewCluster(), NewCluster(), NewCluster(Seed(1)), NewCluster(Seed(2))} {
		launchRunning(t, c, Call(func() (Acks, error) { return simulated.Depot("M", "*in").Append(t.Context(), 1) }))
		callers.Go(func() {
			defer c.Close()
			for range 20 {
				if _, err := c.Depot("M", "*in").Append(t.Context(), 1); err != nil {
					t.Error(err)
				}
			}
		})
	}
}

func TestTopologyCallsItsSimulation(t *testing.T) {
	for _, name := range []string{"Append", "Wait"} {
		c := NewCluster(Seed(1))
		launchRunning(t, c, Call(func() { _ = callsThatWait[name](c) }))
		_, err := c.Depot("M", "*in").Append(t.Context(), 1)
		if err == nil || !strings.Contains(err.Error(), "cannot call a simulated cluster") {
			t.Errorf("%s: %v", name, err)
		}
		must(t, c.Close())
	}
}

func TestTwoSimulationsCallThemselvesAtOnce(t *testing.T) {
	var inTurn, callers sync.WaitGroup
	inTurn.Add(2)
	for range 2 {
		c := NewCluster(Seed(1))
		defer c.Close()
		meet := sync.OnceFunc(func() { inTurn.Done(); inTurn.Wait() })
		launchRunning(t, c, Call(func() { meet(); _ = callsThatWait["Append"](c) }))
		callers.Go(func() {
			_, err := c.Depot("M", "*in").Append(t.Context(), 1)
			if err == nil || !strings.Contains(err.Error(), "cannot call a simulated cluster") {
				t.Errorf("Append returns %v", err)
			}
		})
	}
	callers.Wait()
}

func TestTopologyClosesItsSimulation(t *testing.T) {
	c, result := NewCluster(Seed(1)), make(chan error, 1)
	launchRunning(t, c, Call(sync.OnceFunc(func() { result <- c.Close() })))
	_, _ = c.Depot("M", "*in").Append(t.Context(), 1) // the cluster may close first
	if err := <-result; !errors.Is(err, sched.ErrBlocksThread) {
		t.Errorf("Close returns %v", err)
	}
	must(t, c.Close())
}

func TestCloseInMemoryReportsRefusals(t *testing.T) {
	for _, test := range []struct {
		name string
		then func(c *Cluster, f *Future)
		want int
	}{
		{"unseen", func(*Cluster, *Future) {}, 2},
		{"seen", func(_ *Cluster, f *Future) { _, _ = f.Wait(t.Context()) }, 1},
		{"destroyed", func(c *Cluster, _ *Future) { must(t, c.Destroy(t.Context(), "M")) }, 0},
	} {
		c := NewCluster()
		launchRunning(t, c, Call(func() {}))
		log := c.Depot("M", "*log")
		log.AppendAsync(t.Context(), "text", NoAck)
		f := log.AppendAsync(t.Context(), "text")
		_, err := log.Append(t.Context(), 1)
		must(t, err)
		test.then(c, f)
		err = c.Close()
		if reportedAppends(err) != test.want || err != nil && !strings.Contains(err.Error(), "string, not int64") {
			t.Errorf("%s: Close returns %v, want a report of %d appends with a cause", test.name, err, test.want)
		}
	}
}

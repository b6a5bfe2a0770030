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
		topologies.Stream("s").Source("*in", "*v", s)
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

// TestTopologyWaitsForOthers makes calls that block a thread, but do not need it.
func TestTopologyWaitsForOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCluster()
		defer c.Close()
		must(t, c.Launch(t.Context(), Module("Slow", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			topologies.Stream("s").Source("*in", "*v", Call(func() { time.Sleep(40 * time.Second) }))
		}), Launch{Tasks: 1}))
		launchRunning(t, c, Call(func() (Acks, error) { return c.Depot("Slow", "*in").Append(context.Background(), 1) }))
		time.Sleep(time.Second) // virtual; the watchdog does not see a turn that begins at time 0
		_, err := c.Depot("M", "*in").Append(t.Context(), 1)
		must(t, err)
	})
	simulated := NewCluster(Seed(1))
	defer simulated.Close()
	launchRunning(t, simulated, Call(runtime.Gosched))
	var callers sync.WaitGroup
	defer callers.Wait()
	for range 4 {
		c := NewCluster()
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

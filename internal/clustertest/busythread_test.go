package clustertest_test

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// slowModule returns a module that calls work for each record of the depot *d.
func slowModule(t *testing.T, work func()) *engine.Module {
	t.Helper()
	m, err := ramabridge.Module(Module("Slow", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$counts", MapSchema(String, Long))
		s.Source("*d", "*x", Call(work))
	}))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// One client's appends fill a worker's memory for requests. Another client's reads are still answered promptly.
// The test runs in virtual time.
func TestReadsBesideAFullInbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const records, recordBytes = 400, 50_000
		var processed atomic.Int64
		c, err := clustertest.New(t.TempDir(), 1, func(string) {})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		c.Memory = worker.MinBudget
		m := slowModule(t, func() {
			time.Sleep(10 * time.Millisecond)
			processed.Add(1)
		})
		if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 1}); err != nil {
			t.Fatal(err)
		}
		writer := c.NewClient()
		defer writer.Close()
		for range records {
			if _, err := writer.Append("Slow", "*d", strings.Repeat("x", recordBytes), task.AppendAck); err != nil {
				t.Fatal(err)
			}
		}
		for processed.Load() < records*3/4 {
			start := time.Now()
			_, selectErr := lookUp(t.Context(), c, "Slow", "$$counts", "a")
			_, infoErr := c.PartitionInfo(t.Context(), "Slow", "*d", 0)
			if err := errors.Join(selectErr, infoErr); err != nil || time.Since(start) > 100*time.Millisecond {
				t.Fatalf("after %d records, two reads took %v: %v", processed.Load(), time.Since(start), err)
			}
		}
		// The writer's own request overtakes its appends too.
		if _, err := writer.PartitionInfo(t.Context(), "Slow", "*d", 0); err != nil || processed.Load() == records {
			t.Errorf("the writer's request was answered after all of its %d records: %v", records, err)
		}
	})
}

// A thread that blocks in the middle of a backlog passes on the appends that it has queued.
func TestLeaveEndlessDuringBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const records, blocksAt = 100, 50
		calls, release := 0, make(chan struct{})
		c, err := engine.New(engine.Config{})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		defer close(release)
		m := slowModule(t, func() {
			if calls++; calls > blocksAt {
				<-release
			}
			time.Sleep(time.Second / 10)
		})
		if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 1}); err != nil {
			t.Fatal(err)
		}
		var waits []engine.Pending
		for range records {
			p, err := c.Append("Slow", "*d", "x", task.FullAck)
			if err != nil {
				t.Fatal(err)
			}
			waits = append(waits, p)
		}
		time.Sleep(6 * time.Second)
		if err := c.Leave(t.Context(), "Slow", false); !errors.Is(err, sched.ErrEndless) {
			t.Errorf("Leave returned %v", err)
		}
		for i, w := range waits {
			if _, err := w.Wait(t.Context()); i < blocksAt && err != nil || i >= blocksAt && !errors.Is(err, task.ErrMoved) {
				t.Errorf("append %d: %v", i, err)
			}
		}
	})
}

func launchModule(t *testing.T, c *clustertest.Cluster, def *ModuleDef, tasks int) *engine.Module {
	t.Helper()
	m, err := ramabridge.Module(def)
	if err == nil {
		err = c.Launch(t.Context(), m, engine.Launch{Tasks: tasks})
	}
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// Nobody resends what another module has appended with NoAck, so a worker stores it before an update, even behind a
// long backlog of a client's appends.
func TestUpdateKeepsQueuedNoAckAppends(t *testing.T) {
	for _, clientRecords := range []int{0, 1000} {
		synctest.Test(t, func(t *testing.T) {
			const records = 100
			c, err := clustertest.New(t.TempDir(), 1, func(string) {})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			var processed atomic.Int64
			slow := slowModule(t, func() {
				time.Sleep(10 * time.Millisecond)
				processed.Add(1)
			})
			if err := c.Launch(t.Context(), slow, engine.Launch{Tasks: 1}); err != nil {
				t.Fatal(err)
			}
			launchModule(t, c, Module("Feed", func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*in", Random)
				setup.MirrorDepot("*d", "Slow", "*d")
				topologies.Stream("s").Source("*in", "*x", HashPartitionOf("*d", "*x"), DepotAppend("*d", "*x", NoAck))
			}), 1)
			var waits []engine.Pending
			send := func(module, depot string, n int) {
				for range n {
					p, err := c.Append(module, depot, "x", task.FullAck)
					if err != nil {
						t.Fatal(err)
					}
					waits = append(waits, p)
				}
				time.Sleep(100 * time.Millisecond)
			}
			send("Slow", "*d", clientRecords)
			send("Feed", "*in", records)
			if err := c.Update(t.Context(), slow, nil); err != nil {
				t.Fatal(err)
			}
			for _, w := range waits {
				if _, err := w.Wait(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(time.Minute) // virtual time
			offsets, err := c.PartitionInfo(t.Context(), "Slow", "*d", 0)
			if want := int64(records + clientRecords); err != nil || offsets.End != want || processed.Load() != want {
				t.Errorf("of %d records, %d were stored and %d processed: %v", want, offsets.End, processed.Load(), err)
			}
		})
	}
}

// A record's NoAck append to its own module survives an update or a restart, even if another topology has a backlog that
// outlasts the time that the worker waits.
func TestShutdownKeepsOwnNoAckAppends(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			const records = 100
			c, err := clustertest.New(t.TempDir(), 1, func(string) {})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			m := launchModule(t, c, Module("M", func(setup *Setup, topologies *Topologies) {
				for _, depot := range []string{"*slow", "*in", "*out"} {
					setup.DeclareDepot(depot, Random)
				}
				topologies.Stream("slow").Source("*slow", "*x", AllPartition(), Call(func() { time.Sleep(time.Second / 10) }))
				topologies.Stream("copy").Source("*in", "*x", DepotAppend("*out", "*x", NoAck))
			}), 1)
			for _, depot := range []string{"*slow", "*in"} {
				for range records {
					if _, err := c.Append("M", depot, "x", task.AppendAck); err != nil {
						t.Fatal(err)
					}
				}
				time.Sleep(time.Second)
			}
			if restarts {
				err = c.Restart(t.Context(), "M", 0)
			} else {
				err = c.Update(t.Context(), m, nil)
			}
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute) // virtual time
			if offsets, err := c.PartitionInfo(t.Context(), "M", "*out", 0); err != nil || offsets.End != records {
				t.Errorf("%d of %d copies were stored: %v", offsets.End, records, err)
			}
		})
	}
}

// An update stores the NoAck appends that are queued behind more FullAck appends than it has time for.
func TestUpdateKeepsNoAckAppendsBehindSlowOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const records = 100
		c, err := clustertest.New(t.TempDir(), 1, func(string) {})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		m := launchModule(t, c, Module("M", func(setup *Setup, topologies *Topologies) {
			for _, depot := range []string{"*slow", "*in", "*out"} {
				setup.DeclareDepot(depot, Random)
			}
			topologies.Stream("slow").Source("*slow", "*x", Call(func() { time.Sleep(time.Second / 10) }))
			topologies.Stream("copy").Source("*in", "*x", DepotAppend("*slow", "*x", FullAck), DepotAppend("*out", "*x", NoAck))
		}), 1)
		for range records {
			if _, err := c.Append("M", "*in", "x", task.AppendAck); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(5 * time.Second)
		if err := c.Update(t.Context(), m, nil); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute) // virtual time
		if offsets, err := c.PartitionInfo(t.Context(), "M", "*out", 0); err != nil || offsets.End < records {
			t.Errorf("%d of %d copies were stored: %v", offsets.End, records, err)
		}
	})
}

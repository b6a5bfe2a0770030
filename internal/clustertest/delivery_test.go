package clustertest_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// The tests of this file run in virtual time. In each, the module Orders copies numbers to a depot of the module Audit.

// A copying is a cluster that runs Orders and Audit.
type copying struct {
	*clustertest.Cluster
	t             *testing.T
	audit, orders *engine.Module
	// recordCost and copyCost are the times that Audit and Orders take for each copy.
	recordCost, copyCost atomic.Int64
	begun                atomic.Int64 // the records that Orders has begun

	mu  sync.Mutex
	log []string
}

const copyingTasks = 2

func withCopying(t *testing.T, workers, replicas int, level Option, test func(c *copying)) {
	synctest.Test(t, func(t *testing.T) {
		c := &copying{t: t}
		var err error
		c.Cluster, err = clustertest.New(t.TempDir(), workers, func(text string) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.log = append(c.log, text)
		})
		c.must(err)
		defer time.Sleep(time.Minute) // lets the timers and the long events end
		defer c.Close()
		c.Replication, c.Memory = replicas, worker.MinBudget
		c.audit = c.launch(Module("Audit", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*log", Random)
			setup.DeclareDepot("*jobs", Random)
			topologies.Stream("log").Source("*log", "*n", Call(func() { time.Sleep(time.Duration(c.recordCost.Load())) }))
			topologies.Stream("jobs").Source("*jobs", Keys("*events", "*millis"), ops.Range(0, "*events").Out("*i"),
				GlobalPartition(), Call(sleepMillis, "*millis"))
		}))
		c.orders = c.launch(Module("Orders", func(setup *Setup, topologies *Topologies) {
			setup.MirrorDepot("*log", "Audit", "*log")
			setup.DeclareDepot("*in", HashBy(ops.Identity))
			setup.DeclareDepot("*bulk", HashBy(func(any) int64 { return c.keyOfTask(1) }))
			setup.DeclareDepot("*batched", Random)
			setup.SetOption("*batched", "depot.microbatch.max.records", 10)
			count := Call(func() { c.begun.Add(1) })
			topologies.Stream("copy").Source("*in", "*n", HashPartitionOf("*log", "*n"),
				Call(func() { time.Sleep(time.Duration(c.copyCost.Load())) }), DepotAppend("*log", "*n", level))
			topologies.Stream("bulk").Source("*bulk", "*text", count,
				HashPartitionOf("*log", c.keyOfTask(0)), DepotAppend("*log", "*text", level))
			topologies.Microbatch("batched").Source("*batched", "%mb", Invoke("%mb").Out("*text"), count,
				HashPartitionOf("*log", c.keyOfTask(0)), DepotAppend("*log", "*text", level), ShufflePartition(),
				Call(sleepMillis, int64(5)))
		}))
		test(c)
	})
}

func sleepMillis(n int64) { time.Sleep(time.Duration(n) * time.Millisecond) }

func (c *copying) keyOfTask(id int) (key int64) {
	for value.TaskOf(key, copyingTasks) != id {
		key++
	}
	return key
}

func (c *copying) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *copying) launch(def *ModuleDef) *engine.Module {
	m, err := ramabridge.Module(def)
	c.must(err)
	c.must(c.Launch(c.t.Context(), m, engine.Launch{Tasks: copyingTasks, Threads: copyingTasks}))
	return m
}

// startJob gives task 0 of Audit some events of the given duration.
func (c *copying) startJob(events int64, each time.Duration) {
	job := value.EmptyMap.Set("events", events).Set("millis", each.Milliseconds())
	_, err := c.Append("Audit", "*jobs", job, task.AppendAck)
	c.must(err)
}

// feed appends the numbers below n to a module's depot *in, one every 5 ms. wait waits for their acknowledgments.
func (c *copying) feed(module string, n int64) (wait func()) {
	var feeding sync.WaitGroup
	feeding.Go(func() {
		var pending []engine.Pending
		for i := range n {
			p, err := c.AppendAsync(c.t.Context(), module, "*in", i, task.AppendAck)
			if err != nil {
				c.t.Error(err)
				return
			}
			pending = append(pending, p)
			time.Sleep(5 * time.Millisecond)
		}
		for _, p := range pending {
			if _, err := p.Wait(c.t.Context()); err != nil {
				c.t.Error(err)
				return
			}
		}
	})
	return feeding.Wait
}

// stored returns the records in each partition of a module's depot *log.
func (c *copying) stored(module string) (partitions [copyingTasks][]any) {
	for p := range partitions {
		offsets, err := c.PartitionInfo(c.t.Context(), module, "*log", p)
		c.must(err)
		for at := offsets.Start; at < offsets.End; at += 100 {
			records, err := c.Read(c.t.Context(), module, "*log", p, at, min(at+100, offsets.End))
			c.must(err)
			partitions[p] = append(partitions[p], records...)
		}
	}
	return partitions
}

// expectCopies checks that *log has each number below n once and in order, and that no worker has logged a loss.
func (c *copying) expectCopies(module string, n int64) {
	c.t.Helper()
	var want [copyingTasks][]any
	for i := range n {
		p := value.TaskOf(i, copyingTasks)
		want[p] = append(want[p], i)
	}
	for p, got := range c.stored(module) {
		if !slices.Equal(got, want[p]) {
			c.t.Errorf("partition %d has %d records, want %d in order: %v", p, len(got), len(want[p]), got)
		}
	}
	if lines := c.logged("may be lost"); lines != nil {
		c.t.Errorf("logged %q", lines)
	}
}

func (c *copying) logged(text string) (lines []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, line := range c.log {
		if strings.Contains(line, text) {
			lines = append(lines, line)
		}
	}
	return lines
}

var copyingLoads = map[string]func(c *copying){
	"idle":         func(*copying) {},
	"backlog":      func(c *copying) { c.startJob(300, 100*time.Millisecond) },
	"slow records": func(c *copying) { c.recordCost.Store(int64(time.Second)) },
	"slow sender":  func(c *copying) { c.copyCost.Store(int64(time.Second)) },
	"long event":   func(c *copying) { c.startJob(1, 8*time.Second) },
}

var interruptions = map[string]func(c *copying) error{
	"update target":  func(c *copying) error { return c.Update(c.t.Context(), c.audit, nil) },
	"update sender":  func(c *copying) error { return c.Update(c.t.Context(), c.orders, nil) },
	"scale target":   func(c *copying) error { return c.Scale(c.t.Context(), "Audit", 1) },
	"scale sender":   func(c *copying) error { return c.Scale(c.t.Context(), "Orders", 1) },
	"restart target": func(c *copying) error { return c.Restart(c.t.Context(), "Audit", 0) },
	"restart sender": func(c *copying) error { return c.Restart(c.t.Context(), "Orders", 0) },
	"stop all": func(c *copying) error {
		return c.RestartAll(c.t.Context(), 100*time.Millisecond, "Audit", "Orders")
	},
	"stop target first": func(c *copying) error {
		return c.RestartAll(c.t.Context(), 2*time.Second, "Audit", "Orders")
	},
	"kill target": func(c *copying) error {
		return c.WhileStopped(c.t.Context(), "Audit", func(string) error { time.Sleep(time.Minute); return nil })
	},
}

func TestNoAckAppendsSurviveInterruptions(t *testing.T) {
	const records = 300
	for interruption, interrupt := range interruptions {
		for load, begin := range copyingLoads {
			for workers := 1; workers <= 2; workers++ {
				t.Run(fmt.Sprintf("%s, %s, %d workers", interruption, load, workers), func(t *testing.T) {
					if interruption == "scale target" && load == "long event" {
						t.Skip("a scaling fails if a thread does not stop")
					}
					if workers == 1 || load == "idle" {
						suite.OnlyLong(t)
					} else if load != "long event" {
						suite.OnlyMedium(t)
					}
					withCopying(t, workers, 1, NoAck, func(c *copying) {
						wait := c.feed("Orders", records)
						time.Sleep(100 * time.Millisecond)
						begin(c)
						time.Sleep(400 * time.Millisecond)
						c.must(interrupt(c))
						c.recordCost.Store(0)
						c.copyCost.Store(0)
						wait()
						time.Sleep(time.Minute)
						c.expectCopies("Audit", records)
					})
				})
			}
		}
	}
}

// An append that its record waits for is resent in the same way, and keeps its place among the others.
func TestAwaitedAppendsSurviveInterruptions(t *testing.T) {
	const records = 300
	for _, interruption := range []string{"update target", "restart target"} {
		for _, level := range []Option{AppendAck, FullAck} {
			withCopying(t, 2, 1, level, func(c *copying) {
				c.recordCost.Store(int64(15 * time.Millisecond))
				wait := c.feed("Orders", records)
				time.Sleep(500 * time.Millisecond)
				c.must(interruptions[interruption](c))
				wait()
				time.Sleep(time.Minute)
				c.expectCopies("Audit", records)
			})
		}
	}
}

// A thread is given up in the middle of an event, while the module's own NoAck appends are queued on it. They are
// the first records of their depot, whose sources have not stored a start offset yet.
func TestBlockedThreadKeepsItsAppends(t *testing.T) {
	const records = 20
	withCopying(t, 1, 1, NoAck, func(c *copying) {
		var blocked atomic.Bool
		var processed, batched recordLog
		c.launch(Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", HashBy(ops.Identity))
			setup.DeclareDepot("*log", Random)
			topologies.Stream("copy").Source("*in", "*n", DepotAppend("*log", "*n", NoAck))
			topologies.Microbatch("batched").Source("*log", "%mb", Invoke("%mb").Out("*n"), Call(batched.add, "*n"))
			topologies.Stream("log").Source("*log", "*n", Call(func(n int64) {
				if blocked.CompareAndSwap(false, true) {
					time.Sleep(30 * time.Second)
					return
				}
				processed.add(n)
			}, "*n"))
		}))
		wait := c.feed("M", records)
		time.Sleep(time.Second)
		c.must(c.Restart(c.t.Context(), "M", 0))
		wait()
		time.Sleep(time.Minute)
		c.expectCopies("M", records)
		distinct := func(l *recordLog) []int64 { return slices.Compact(slices.Sorted(slices.Values(l.all()))) }
		if len(processed.all()) != records || len(distinct(&batched)) != records {
			t.Errorf("processed %v, and %v in microbatches", processed.all(), batched.all())
		}
	})
}

func TestNoAckAppendsSurviveReplicatedInterruptions(t *testing.T) {
	const records = 300
	moveLeader := func(module string) func(c *copying) error {
		return func(c *copying) error {
			old := c.Leader(module, 0)
			return errors.Join(old.Leave(c.t.Context(), true), old.Start(c.t.Context()))
		}
	}
	for name, interrupt := range map[string]func(c *copying) error{
		"update target": interruptions["update target"], "stop all": interruptions["stop all"],
		"move target": moveLeader("Audit"), "move sender": moveLeader("Orders"),
	} {
		t.Run(name, func(t *testing.T) {
			suite.OnlyMedium(t)
			withCopying(t, 1, 3, NoAck, func(c *copying) {
				wait := c.feed("Orders", records)
				c.startJob(1, 2*time.Second)
				time.Sleep(500 * time.Millisecond)
				c.must(interrupt(c))
				wait()
				time.Sleep(10 * time.Second)
				c.expectCopies("Audit", records)
			})
		})
	}
}

// A migration moves the copies of a module's own topology to the other worker, while one of them stops.
func TestForwardedAppendsSurviveInterruptions(t *testing.T) {
	const records = 300
	for _, name := range []string{"update", "restart"} {
		withCopying(t, 2, 1, NoAck, func(c *copying) {
			version := func(options ...Option) *ModuleDef {
				return Module("M", func(setup *Setup, topologies *Topologies) {
					setup.DeclareDepot("*in", HashBy(func(n int64) int64 { return c.keyOfTask(1 - value.TaskOf(n, 2)) }))
					setup.DeclareDepot("*log", HashBy(ops.Identity), options...)
					topologies.Stream("copy").Source("*in", "*n", Call(func(n int64) int64 { return -n - 1 }, "*n").Out("*old"),
						DepotAppend("*log", "*old", NoAck))
				})
			}
			c.launch(version())
			m, err := ramabridge.Module(version(DepotMigration("positive", func(n int64) int64 { return max(n, -n-1) })))
			c.must(err)
			c.must(c.Update(c.t.Context(), m, nil))
			wait := c.feed("M", records)
			time.Sleep(500 * time.Millisecond)
			if name == "update" {
				c.must(c.Update(c.t.Context(), m, nil))
			} else {
				c.must(c.ShutDown(c.t.Context(), "M", 1))
				time.Sleep(time.Second)
				c.must(c.Revive(c.t.Context(), "M", 1)) // worker 0 has kept routing and processing
			}
			wait()
			time.Sleep(time.Minute)
			c.expectCopies("M", records)
		})
	}
}

// A migration forwards both appends of an event to the other worker. The update must not make a record fail.
func TestForwardedAppendsKeepTheirOrder(t *testing.T) {
	const records = 200
	withCopying(t, 2, 1, NoAck, func(c *copying) {
		version := func(options ...Option) *ModuleDef {
			return Module("M", func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*in", HashBy(func(int64) int64 { return c.keyOfTask(0) }))
				setup.DeclareDepot("*log", HashBy(func(n int64) int64 { return c.keyOfTask(int(min(max(n+1, 0), 1))) }), options...)
				topologies.Stream("copy").Source("*in", "*n", Call(sleepMillis, int64(6)),
					Call(func(n int64) int64 { return -2*n - 1 }, "*n").Out("*first"),
					Call(func(n int64) int64 { return -2*n - 2 }, "*n").Out("*second"),
					DepotAppend("*log", "*first", NoAck), DepotAppend("*log", "*second", AppendAck))
			})
		}
		c.launch(version())
		m, err := ramabridge.Module(version(DepotMigration("positive", func(n int64) int64 { return max(n, -n-1) })))
		c.must(err)
		c.must(c.Update(c.t.Context(), m, nil))
		wait := c.feed("M", records)
		time.Sleep(500 * time.Millisecond)
		c.must(c.Update(c.t.Context(), m, nil))
		wait()
		time.Sleep(time.Minute)
		var want []any
		for n := range int64(2 * records) {
			want = append(want, n)
		}
		if got := c.stored("M")[1]; !slices.Equal(got, want) {
			t.Errorf("stored %v", got)
		}
	})
}

// While Audit is down, Orders stops beginning records, even though those begin on another worker than the one whose
// memory is full.
func TestUnconfirmedAppendsThrottleTheSender(t *testing.T) {
	for _, depot := range []string{"*bulk", "*batched"} {
		t.Run(depot, func(t *testing.T) { checkThrottling(t, depot) })
	}
}

func checkThrottling(t *testing.T, depot string) {
	withCopying(t, 2, 1, NoAck, func(c *copying) {
		const records, recordBytes = 300, 100_000
		c.must(c.WhileStopped(c.t.Context(), "Audit", func(string) error {
			for range records {
				_, err := c.AppendAsync(c.t.Context(), "Orders", depot, strings.Repeat("x", recordBytes), task.NoAck)
				c.must(err)
				time.Sleep(time.Millisecond)
			}
			time.Sleep(10 * time.Second)
			if n := c.begun.Load(); n*recordBytes > int64(worker.MinBudget/8) || len(c.logged("begins no records")) != 1 {
				c.t.Errorf("Orders has begun %d records, and logged %q", n, c.logged(""))
			}
			return nil
		}))
		time.Sleep(time.Minute)
		if n := len(c.stored("Audit")[0]); n != records || c.begun.Load() != records {
			c.t.Errorf("of %d records, %d were begun and %d stored", records, c.begun.Load(), n)
		}
	})
}

func TestDroppedAppendsAreCounted(t *testing.T) {
	const records = 10
	expectLog := func(c *copying, cause string) {
		want := fmt.Sprintf("%d NoAck appends to module Audit may be lost: ", records)
		if lines := c.logged(want); len(lines) != 1 || !strings.Contains(lines[0], cause) {
			c.t.Errorf("logged %q", c.logged(""))
		}
	}
	t.Run("the target crashes with them, and stays down", func(t *testing.T) {
		withCopying(t, 1, 1, NoAck, func(c *copying) {
			c.startJob(1, 5*time.Second)
			time.Sleep(time.Second)
			for range records {
				_, err := c.Append("Orders", "*bulk", "x", task.AppendAck)
				c.must(err)
			}
			time.Sleep(time.Second)
			c.must(c.Kill("Audit", 0))
			time.Sleep(3 * time.Minute)
			expectLog(c, "may or may not")
			if n := c.DroppedAppends("Orders"); n != records {
				c.t.Errorf("the metric is %d", n)
			}
		})
	})
	t.Run("the sender is closed while the target is down", func(t *testing.T) {
		withCopying(t, 1, 1, NoAck, func(c *copying) {
			c.must(c.Kill("Audit", 0))
			c.feed("Orders", records)()
			c.must(c.Kill("Orders", 0))
			expectLog(c, "could not save them")
		})
	})
	t.Run("the sender loses its quorum in a crash", func(t *testing.T) {
		withCopying(t, 1, 3, NoAck, func(c *copying) {
			for _, r := range c.Replicas("Audit", 0) {
				c.must(r.Leave(c.t.Context(), true))
			}
			c.copyRange(0, records)
			leader := c.Leader("Orders", 0)
			for _, r := range c.Replicas("Orders", 0) {
				if r != leader {
					c.must(r.Kill())
				}
			}
			c.must(leader.Leave(c.t.Context(), true))
			expectLog(c, "could not save them")
		})
	})
	t.Run("the target of saved appends is destroyed", func(t *testing.T) {
		withCopying(t, 1, 1, NoAck, func(c *copying) {
			c.shutDown("Audit")
			c.feed("Orders", records)()
			c.must(c.Update(c.t.Context(), c.withoutMirror(), ordersObjects))
			c.Forget("Audit")
			for range 2 {
				time.Sleep(5 * time.Second)
				c.must(c.Restart(c.t.Context(), "Orders", 0))
			}
			expectLog(c, engine.ErrModuleNotFound.Error())
		})
	})
}

// shutDown stops the workers of an unreplicated module one by one, and revive starts them again.
func (c *copying) shutDown(module string) {
	for i := range c.Addresses(module) {
		c.must(c.ShutDown(c.t.Context(), module, i))
	}
}

func (c *copying) revive(module string) {
	for i := range c.Addresses(module) {
		c.must(c.Revive(c.t.Context(), module, i))
	}
}

// copyRange makes Orders copy the numbers from first to below end.
func (c *copying) copyRange(first, end int64) {
	for i := first; i < end; i++ {
		p, err := c.AppendAsync(c.t.Context(), "Orders", "*in", i, task.FullAck)
		c.must(err)
		_, err = p.Wait(c.t.Context())
		c.must(err)
	}
}

// withoutMirror returns a version of Orders that has only the depot *in. It lacks ordersObjects.
func (c *copying) withoutMirror() *engine.Module {
	m, err := ramabridge.Module(Module("Orders", func(setup *Setup, _ *Topologies) {
		setup.DeclareDepot("*in", HashBy(ops.Identity))
	}))
	c.must(err)
	return m
}

var ordersObjects = []string{"*bulk", "*batched"}

// Audit is down while Orders is replaced, and stays down for longer than a receipt lives.
func TestOutboxOutlivesItsWorker(t *testing.T) {
	restart := func(c *copying) { c.shutDown("Orders"); c.revive("Orders") }
	for name, replace := range map[string]func(c *copying){
		"restart": func(c *copying) { restart(c); restart(c) },
		"crash": func(c *copying) {
			restart(c)
			c.must(c.WhileStopped(c.t.Context(), "Orders", func(string) error { return nil }))
		},
	} {
		t.Run(name, func(t *testing.T) {
			withCopying(t, 2, 1, NoAck, func(c *copying) {
				c.copyRange(0, 10)
				c.must(c.ShutDown(c.t.Context(), "Audit", 0))
				c.copyRange(10, 20)
				began := time.Now()
				replace(c)
				if took := time.Since(began); took >= worker.FlushTimeout {
					c.t.Errorf("Orders waited %v for a module that is down", took)
				}
				c.copyRange(20, 30)
				c.must(c.ShutDown(c.t.Context(), "Audit", 1))
				c.shutDown("Orders")
				time.Sleep(2 * depot.ReceiptLife)
				c.revive("Orders")
				c.copyRange(30, 40)
				c.revive("Audit")
				time.Sleep(10 * time.Second)
				c.expectCopies("Audit", 40)
				c.expectNothingSaved()
			})
		})
	}
}

// Audit is unreachable while the old workers of Orders stop. The new ones need it for their launch.
func TestScalingMovesTheOutbox(t *testing.T) {
	for _, threads := range [][2]int{{2, 1}, {1, 2}} {
		t.Run(fmt.Sprintf("from %d to %d workers", threads[0], threads[1]), func(t *testing.T) {
			withCopying(t, 2, 1, NoAck, func(c *copying) {
				c.must(c.Scale(c.t.Context(), "Orders", threads[0]))
				c.copyRange(0, 10)
				time.Sleep(time.Second)
				time.AfterFunc(10*time.Second, c.Isolate("Audit"))
				time.Sleep(time.Second)
				c.copyRange(10, 20)
				c.must(c.Scale(c.t.Context(), "Orders", threads[1]))
				c.copyRange(20, 30)
				time.Sleep(10 * time.Second)
				c.expectCopies("Audit", 30)
				if c.logged("saved") == nil {
					c.t.Error("the old workers have saved nothing")
				}
				c.expectNothingSaved()
			})
		})
	}
}

// expectNothingSaved checks that a new worker of Orders finds no appends in its store.
func (c *copying) expectNothingSaved() {
	c.shutDown("Audit")
	before := len(c.logged("saved"))
	c.must(c.WhileStopped(c.t.Context(), "Orders", func(string) error { return nil }))
	c.shutDown("Orders")
	if lines := c.logged("saved")[before:]; len(lines) > 0 {
		c.t.Errorf("logged %q", lines)
	}
}

// Audit is too busy even to read the appends while Orders is updated.
func TestUpdateOutwaitsABlockedTarget(t *testing.T) {
	const records = 200
	withCopying(t, 1, 1, NoAck, func(c *copying) {
		c.startJob(1, 30*time.Second)
		time.Sleep(time.Second)
		for range records {
			_, err := c.Append("Orders", "*bulk", strings.Repeat("x", 20_000), task.AppendAck)
			c.must(err)
		}
		time.Sleep(time.Second)
		c.must(c.Update(c.t.Context(), c.orders, nil))
		time.Sleep(time.Minute)
		if n := len(c.stored("Audit")[0]); n != records || c.logged("may be lost") != nil {
			t.Errorf("stored %d records, and logged %q", n, c.logged(""))
		}
	})
}

func TestBackupReportsSavedAppends(t *testing.T) {
	withCopying(t, 1, 1, NoAck, func(c *copying) {
		c.shutDown("Audit")
		c.copyRange(0, 10)
		c.must(c.Restart(c.t.Context(), "Orders", 0))
		_, err := c.Backup(c.t.Context(), "Orders", backup.At(t.TempDir(), "Orders"))
		c.must(err)
		if c.logged("omits 10 NoAck appends") == nil {
			t.Errorf("logged %q", c.logged(""))
		}
	})
}

func TestSavedAppendsOutliveTheirMirror(t *testing.T) {
	withCopying(t, 1, 1, NoAck, func(c *copying) {
		c.shutDown("Audit")
		c.copyRange(0, 10)
		c.must(c.Update(c.t.Context(), c.withoutMirror(), ordersObjects))
		c.revive("Audit")
		time.Sleep(10 * time.Second)
		c.expectCopies("Audit", 10)
	})
}

// Audit stores the appends after their sender has gone, so the next worker cannot know that they are stored.
func TestSavedAppendsAreStoredOnce(t *testing.T) {
	const records = 20
	for _, how := range []string{"stop", "crash while resending"} {
		for _, pause := range []string{"short", "long", "receipts expire"} {
			t.Run(how+", "+pause, func(t *testing.T) {
				withCopying(t, 1, 1, NoAck, func(c *copying) {
					if how != "stop" {
						c.shutDown("Audit")
						c.copyRange(0, records)
						c.shutDown("Orders")
						c.revive("Audit")
					}
					c.startJob(1, 25*time.Second)
					time.Sleep(time.Second)
					if how == "stop" {
						c.copyRange(0, records)
						c.shutDown("Orders")
					} else {
						c.revive("Orders")
						time.Sleep(time.Second)
						c.must(c.Kill("Orders", 0))
					}
					time.Sleep(time.Minute)
					c.expectCopies("Audit", records)
					if pause != "short" {
						c.shutDown("Audit")
						time.Sleep(2 * depot.ReceiptLife)
						c.revive("Audit")
					}
					if pause == "receipts expire" {
						c.expireReceipts()
					}
					before := c.stored("Audit")
					c.revive("Orders")
					time.Sleep(10 * time.Second)
					if after := c.stored("Audit"); !reflect.DeepEqual(before, after) {
						c.t.Errorf("the depot had %v, and now has %v", before, after)
					}
					if lines := c.logged("got no answer"); len(lines) > 0 != (pause == "receipts expire") {
						c.t.Errorf("logged %q", c.logged(""))
					}
					c.expectNothingSaved()
				})
			})
		}
	}
}

// expireReceipts makes Audit delete the receipts of idle clients, which a partition does when it stores an append.
func (c *copying) expireReceipts() {
	for range 2 {
		for range 30 { // enough to reach each of the randomly chosen partitions
			_, err := c.Append("Audit", "*log", "other", task.AppendAck)
			c.must(err)
		}
		time.Sleep(depot.ReceiptLife + time.Minute)
	}
}

// The nodes stop one after another, so Orders loses its quorum while Audit is down. The leader's node is the first,
// the second or the last.
func TestReplicatedOutboxSurvivesSequentialStop(t *testing.T) {
	for leaderAt := range 3 {
		t.Run(fmt.Sprint(leaderAt), func(t *testing.T) {
			withCopying(t, 1, 3, NoAck, func(c *copying) {
				c.copyRange(0, 10)
				for _, r := range c.Replicas("Audit", 0) {
					c.must(r.Leave(c.t.Context(), true))
				}
				c.copyRange(10, 20)
				leader := c.Leader("Orders", 0)
				isLeader := func(r *clustertest.Replica) bool { return r == leader }
				followers := slices.DeleteFunc(slices.Clone(c.Replicas("Orders", 0)), isLeader)
				for _, r := range slices.Insert(followers, leaderAt, leader) {
					c.must(r.Leave(c.t.Context(), true))
					time.Sleep(5 * time.Second)
				}
				for _, module := range []string{"Orders", "Audit"} {
					for _, r := range c.Replicas(module, 0) {
						c.must(r.Start(c.t.Context()))
					}
				}
				c.copyRange(20, 30)
				time.Sleep(10 * time.Second)
				c.expectCopies("Audit", 30)
			})
		})
	}
}

// In a library cluster, both modules are updated while the copies wait for a busy thread.
func TestLibraryUpdateKeepsAppends(t *testing.T) {
	const records = 100
	withCopying(t, 1, 1, NoAck, func(c *copying) {
		library, err := engine.New(engine.Config{})
		c.must(err)
		defer library.Close()
		remote := c.Router
		defer func() { c.Router = remote }()
		c.Router = library.Router
		for _, m := range []*engine.Module{c.audit, c.orders} {
			c.must(library.Launch(c.t.Context(), m, engine.Launch{Tasks: copyingTasks, Threads: copyingTasks}))
		}
		c.startJob(2, 8*time.Second)
		wait := c.feed("Orders", records)
		for _, m := range []*engine.Module{c.orders, c.audit} {
			time.Sleep(100 * time.Millisecond)
			c.must(library.Update(c.t.Context(), m, nil))
		}
		wait()
		time.Sleep(time.Minute)
		c.expectCopies("Audit", records)
	})
}

// Close stops the modules one by one. Orders is still in an event when the module before it has stopped.
func TestCloseKeepsAppendsBetweenModules(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &copying{t: t}
		dir := t.TempDir()
		open := func() *engine.Cluster {
			cluster, err := engine.New(engine.Config{Dir: dir})
			c.must(err)
			for _, def := range []*ModuleDef{
				Module("Audit", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*log", Random) }),
				Module("Orders", func(setup *Setup, topologies *Topologies) {
					setup.MirrorDepot("*log", "Audit", "*log")
					setup.DeclareDepot("*in", Random)
					topologies.Stream("copy").Source("*in", "*n", Call(sleepMillis, int64(1000)),
						HashPartitionOf("*log", "*n"), DepotAppend("*log", "*n", NoAck))
					topologies.Stream("late").Source("*in", "*n", HashPartitionOf("*log", "*n"),
						Call(sleepMillis, int64(1000)), DepotAppend("*log", "*n", NoAck))
				}),
			} {
				m, err := ramabridge.Module(def)
				c.must(err)
				c.must(cluster.Launch(t.Context(), m, engine.Launch{Tasks: 1}))
			}
			return cluster
		}
		cluster := open()
		_, err := cluster.Append("Orders", "*in", int64(1), task.AppendAck)
		c.must(err)
		time.Sleep(1500 * time.Millisecond)
		c.must(cluster.Close())
		cluster = open()
		defer cluster.Close()
		time.Sleep(time.Minute)
		if offsets, err := cluster.PartitionInfo(t.Context(), "Audit", "*log", 0); err != nil || offsets.End != 2 {
			c.t.Errorf("%d of 2 copies were stored: %v", offsets.End, err)
		}
	})
}

// In an update, followers can be asked to leave just before their leaders. The leaders must still finish their records.
func TestFollowersThatLeaveFirstDoNotHurryAnUpdate(t *testing.T) {
	withCopying(t, 2, 3, NoAck, func(c *copying) {
		var begun atomic.Int64
		c.launch(Module("M", func(setup *Setup, topologies *Topologies) {
			setup.MirrorDepot("*log", "Audit", "*log")
			setup.DeclareDepot("*in", HashBy(ops.Identity))
			topologies.Stream("s").Source("*in", "*n", Call(func() { begun.Add(1) }),
				HashPartitionOf("*log", "*n"), DepotAppend("*log", "*n", NoAck),
				ops.Range(0, 30).Out("*i"), DirectPartition(1), Call(sleepMillis, int64(200)))
		}))
		_, err := c.Append("M", "*in", c.keyOfTask(0), task.AppendAck)
		c.must(err)
		time.Sleep(500 * time.Millisecond) // virtual time
		var leaving sync.WaitGroup
		for worker := range 2 {
			leader := c.Leader("M", worker)
			for _, r := range c.Replicas("M", worker) {
				leaving.Go(func() {
					if r == leader {
						time.Sleep(20 * time.Millisecond)
					}
					if err := r.Leave(c.t.Context(), false); err != nil {
						t.Error(err)
					}
				})
			}
		}
		leaving.Wait()
		for worker := range 2 {
			for _, r := range c.Replicas("M", worker) {
				c.must(r.Start(c.t.Context()))
			}
		}
		time.Sleep(20 * time.Second)
		if begun.Load() != 1 {
			t.Errorf("the record has begun %d times", begun.Load())
		}
	})
}

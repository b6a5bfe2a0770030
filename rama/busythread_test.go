package rama_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// The tests in this file run the real scheduler in the virtual time of synctest. Only the modules' functions take time
// there, so the measured waits do not depend on the machine.

const (
	busyRecords, busyTasks = 600, 4
	busyCost               = 2 * time.Millisecond
	// longestBusyWait allows for a few turns. The whole backlog takes twelve times as long.
	longestBusyWait = 100 * time.Millisecond
)

// slowWork is a function of a module that takes cost for each record, and remembers the records.
type slowWork struct {
	cost time.Duration
	mu   sync.Mutex
	seen []int64
}

func (w *slowWork) do(n int64) int64 {
	time.Sleep(w.cost)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.seen = append(w.seen, n)
	return n
}

func (w *slowWork) calls() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.seen)
}

// check fails unless each of the records from 0 to n-1 was seen once, and those of one partition in order.
func (w *slowWork) check(t *testing.T, n int, ordered bool) {
	t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	last := map[int64]int64{}
	for _, record := range w.seen {
		if ordered && record < last[record%busyTasks] {
			t.Fatalf("record %d was processed after record %d", record, last[record%busyTasks])
		}
		last[record%busyTasks] = record
	}
	if distinct := len(slices.Compact(slices.Sorted(slices.Values(w.seen)))); len(w.seen) != n || distinct != n {
		t.Errorf("%d calls for %d different records, want %d of each", len(w.seen), distinct, n)
	}
}

func byRemainder(n int64) int64 { return n % busyTasks }

// busyModule has the depot *in for the topologies that declare adds. Its other objects serve the requests whose waits
// the tests measure.
func busyModule(declare func(*Setup, *Topologies)) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy(byRemainder))
		setup.DeclareDepot("*other", HashBy(ops.Identity))
		s := topologies.Stream("other")
		s.DeclarePState("$$other", MapSchema(Long, Long))
		s.Source("*other", "*n", LocalTransform("$$other", Key("*n"), TermVal(1)))
		topologies.Query("everywhere", In(), "*count", AllPartition(), OriginPartition(), aggs.Count().Out("*count"))
		if declare != nil {
			declare(setup, topologies)
		}
	})
}

// busyStream returns a busyModule whose stream topology "s" runs body for each record *n of *in.
func busyStream(o SourceOptions, body ...Stmt) *ModuleDef {
	o.Depot, o.StartFrom = "*in", Beginning
	return busyModule(func(_ *Setup, topologies *Topologies) {
		s := topologies.Stream("s")
		counts(s)
		s.SourceWith(o, "*n", body...)
	})
}

func busyMicrobatch(body ...Stmt) *ModuleDef {
	return busyModule(func(_ *Setup, topologies *Topologies) {
		topologies.Microbatch("mb").Source("*in", "%mb", body...)
	})
}

// onBusyThread launches m with a single thread, in virtual time.
func onBusyThread(t *testing.T, m func() *ModuleDef, test func(t *testing.T, c *Cluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := NewCluster()
		defer c.Close()
		noError(t, c.Launch(t.Context(), m(), Launch{Tasks: busyTasks, Threads: 1}))
		test(t, c)
	})
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func appendNumbers(t *testing.T, d *Depot, n int, level Option) (futures []*Future) {
	for i := range n {
		futures = append(futures, d.AppendAsync(t.Context(), i, level))
	}
	return futures
}

// awaitAppends returns the errors of the futures that have failed.
func awaitAppends(t *testing.T, futures []*Future) (errs []error) {
	for _, f := range futures {
		if _, err := f.Wait(t.Context()); err != nil {
			errs = append(errs, err)
		}
	}
	return errs
}

func errorOf[T any](_ T, err error) error { return err }

// A busyLoad gives a thread busyRecords calls of slowWork.do.
type busyLoad struct {
	module func(w *slowWork) *ModuleDef
	// start begins the load. If it is nil, the records are appended to *in.
	start func(t *testing.T, c *Cluster, w *slowWork)
	// unordered is set if the records of a partition can be processed in any order, delaysAppends if appends wait for
	// the backlog, and delaysQueries if queries do.
	unordered, delaysAppends, delaysQueries bool
}

func busyLoads() map[string]busyLoad {
	work := func(w *slowWork) Stmt { return Call(w.do, "*n") }
	records := func() Stmt { return Invoke("%mb").Out("*n") }
	idle := func(*slowWork) *ModuleDef { return busyModule(nil) }
	// updateTo stores the records, and then updates the module.
	updateTo := func(next func(w *slowWork) *ModuleDef) func(*testing.T, *Cluster, *slowWork) {
		return func(t *testing.T, c *Cluster, w *slowWork) {
			noError(t, errors.Join(awaitAppends(t, appendNumbers(t, c.Depot("M", "*in"), busyRecords, FullAck))...))
			noError(t, c.Update(t.Context(), next(w)))
		}
	}
	storing := func(values Schema) *ModuleDef {
		return busyModule(func(_ *Setup, topologies *Topologies) {
			s := topologies.Stream("s")
			s.DeclarePState("$$values", MapSchema(Long, values))
			s.Source("*in", "*n", LocalTransform("$$values", Key("*n"), TermVal("*n")))
		})
	}
	return map[string]busyLoad{
		"first events": {
			module: func(w *slowWork) *ModuleDef { return busyStream(SourceOptions{}, work(w)) }, delaysAppends: true,
		},
		"events after a hop": {
			module:        func(w *slowWork) *ModuleDef { return busyStream(SourceOptions{}, GlobalPartition(), work(w)) },
			delaysAppends: true,
		},
		"a source that catches up": {
			module: idle, start: updateTo(func(w *slowWork) *ModuleDef { return busyStream(SourceOptions{}, work(w)) }),
		},
		"a mirror's records": {
			module: idle,
			start: func(t *testing.T, c *Cluster, w *slowWork) {
				noError(t, c.Launch(t.Context(), Module("Source", func(setup *Setup, _ *Topologies) {
					setup.DeclareDepot("*in", HashBy(byRemainder))
				}), Launch{Tasks: busyTasks, Threads: 1}))
				awaitAppends(t, appendNumbers(t, c.Depot("Source", "*in"), busyRecords, FullAck))
				noError(t, c.Update(t.Context(), busyModule(func(setup *Setup, topologies *Topologies) {
					setup.MirrorDepot("*far", "Source", "*in")
					topologies.Stream("s").SourceWith(SourceOptions{Depot: "*far", StartFrom: Beginning}, "*n", work(w))
				})))
			},
		},
		"a microbatch": {module: func(w *slowWork) *ModuleDef { return busyMicrobatch(records(), work(w)) }},
		"a microbatch after a hop": {
			module: func(w *slowWork) *ModuleDef { return busyMicrobatch(records(), GlobalPartition(), work(w)) },
		},
		"the groups of a batch block": {
			module: func(w *slowWork) *ModuleDef {
				return busyMicrobatch(Batch(records(), GroupBy("*n", aggs.Count().Out("*count")), work(w)))
			},
			unordered: true,
		},
		"queries": {
			module: func(w *slowWork) *ModuleDef {
				return busyModule(func(_ *Setup, topologies *Topologies) {
					topologies.Query("slow", In("*n"), "*m", Call(w.do, "*n").Out("*m"), OriginPartition())
				})
			},
			start: func(t *testing.T, c *Cluster, _ *slowWork) {
				for i := range busyRecords {
					go c.Query("M", "slow").Invoke(t.Context(), i)
				}
			},
			unordered: true, delaysAppends: true, delaysQueries: true,
		},
		"a PState's migration": {
			module:    func(*slowWork) *ModuleDef { return storing(Long) },
			start:     updateTo(func(w *slowWork) *ModuleDef { return storing(Migrated(Long, "slow", w.do)) }),
			unordered: true,
		},
	}
}

// busyRequests returns the requests that a thread must answer promptly under the load.
func busyRequests(ctx context.Context, c *Cluster, load busyLoad) map[string]func() error {
	requests := map[string]func() error{
		"select":     func() error { return errorOf(c.PState("M", "$$other").Select(ctx, Key(1))) },
		"depot read": func() error { return errorOf(c.Depot("M", "*other").Read(ctx, 0, 0, 0)) },
		"offsets":    func() error { return errorOf(c.Depot("M", "*other").PartitionInfo(ctx, 0)) },
		"status":     func() error { return errorOf(Engine(c).Failing(ctx, "M", "other")) },
		"statistics": func() error {
			part, err := Engine(c).(*engine.Cluster).Part("M")
			if err == nil && part.Stats(time.Minute)[0].Late {
				err = errors.New("the thread is late")
			}
			return err
		},
	}
	if !load.delaysQueries {
		requests["query"] = func() error { return errorOf(c.Query("M", "everywhere").Invoke(ctx)) }
	}
	if !load.delaysAppends {
		requests["append"] = func() error { return errorOf(c.Depot("M", "*other").Append(ctx, 1)) }
	}
	return requests
}

func (l busyLoad) run(t *testing.T, cost time.Duration, test func(t *testing.T, c *Cluster, w *slowWork)) {
	w := &slowWork{cost: cost}
	onBusyThread(t, func() *ModuleDef { return l.module(w) }, func(t *testing.T, c *Cluster) {
		if l.start != nil {
			l.start(t, c, w)
		} else {
			appendNumbers(t, c.Depot("M", "*in"), busyRecords, AppendAck)
		}
		test(t, c, w)
		time.Sleep(time.Minute) // virtual time, in which a repeated record would appear
		w.check(t, busyRecords, !l.unordered)
	})
}

func TestBusyThreadAnswers(t *testing.T) {
	for name, load := range busyLoads() {
		t.Run(name, func(t *testing.T) {
			load.run(t, busyCost, func(t *testing.T, c *Cluster, w *slowWork) {
				var clients sync.WaitGroup
				for kind, request := range busyRequests(t.Context(), c, load) {
					clients.Go(func() {
						for w.calls() < busyRecords {
							start := time.Now()
							if err := request(); err != nil || time.Since(start) > longestBusyWait {
								t.Errorf("%s took %v after %d records: %v", kind, time.Since(start), w.calls(), err)
								return
							}
							time.Sleep(7 * time.Millisecond)
						}
					})
				}
				clients.Wait()
				for w.calls() < busyRecords {
					time.Sleep(time.Second)
				}
			})
		})
	}
}

// A thread that works through slow records for minutes is never blocked.
func TestSlowThreadIsNotBlocked(t *testing.T) {
	for name, load := range busyLoads() {
		t.Run(name, func(t *testing.T) {
			// The whole load must fit into the timeout of a query, which is 30 seconds.
			load.run(t, 45*time.Millisecond, func(t *testing.T, c *Cluster, w *slowWork) {
				part, err := Engine(c).(*engine.Cluster).Part("M")
				noError(t, err)
				for w.calls() < busyRecords {
					if busy := part.Busy(200 * time.Millisecond); len(busy) > 0 {
						t.Fatalf("after %d records, the thread has been busy with %v for %v", w.calls(), busy[0], busy[0].For)
					}
					time.Sleep(time.Second)
				}
			})
		})
	}
}

func TestOneLongEventBlocksItsThread(t *testing.T) {
	w := &slowWork{cost: 2 * task.BlockedAfter}
	onBusyThread(t, func() *ModuleDef { return busyStream(SourceOptions{}, Call(w.do, "*n")) },
		func(t *testing.T, c *Cluster) {
			part, err := Engine(c).(*engine.Cluster).Part("M")
			noError(t, err)
			appendNumbers(t, c.Depot("M", "*in"), 1, AppendAck)
			for _, want := range []bool{false, true} {
				time.Sleep(task.BlockedAfter * 3 / 4)
				busy, stats := part.Busy(0), part.Stats(0)
				if len(busy) != 1 || busy[0].Blocked() != want || stats[0].Blocked() != want {
					t.Errorf("busy: %#v; blocked in the statistics: %v, want %v", busy, stats[0].Blocked(), want)
				}
			}
		})
}

func TestFloodOfReadsLeavesTimeForWrites(t *testing.T) {
	slow := func(v any) any {
		time.Sleep(busyCost)
		return v
	}
	for name, load := range busyLoads() {
		t.Run(name, func(t *testing.T) {
			load.run(t, busyCost, func(t *testing.T, c *Cluster, w *slowWork) {
				// The reads get at most half of the time. A backlog of queries shares that half with them.
				deadline := time.Now().Add(3 * busyRecords * busyCost)
				var readers sync.WaitGroup
				for range 200 {
					readers.Go(func() {
						for w.calls() < busyRecords && time.Now().Before(deadline) {
							if _, err := c.PState("M", "$$other").Select(t.Context(), Key(1), View(slow)); err != nil {
								t.Error(err)
								return
							}
						}
					})
				}
				time.Sleep(time.Until(deadline))
				if n := w.calls(); n < busyRecords {
					t.Errorf("only %d of %d records were processed beside the reads", n, busyRecords)
				}
				readers.Wait()
			})
		})
	}
}

// gated returns body after a statement that makes the record 0 wait for gate, so that the others arrive together.
func gated(gate chan struct{}, body ...Stmt) []Stmt {
	return append([]Stmt{If(ops.Eq("*n", 0), Call(func() { <-gate }))}, body...)
}

// appendTogether appends busyRecords records to a topology that is gated.
func appendTogether(t *testing.T, c *Cluster, gate chan struct{}, level Option) (futures []*Future) {
	defer close(gate)
	for i := range busyRecords {
		futures = append(futures, c.Depot("M", "*in").AppendAsync(t.Context(), i, level))
		synctest.Wait()
	}
	return futures
}

func TestFailureSparesTheQueuedRecords(t *testing.T) {
	const bad = 41
	synctest.Test(t, func(t *testing.T) {
		w, gate := &slowWork{cost: busyCost}, make(chan struct{})
		c := NewCluster()
		defer c.Close()
		module := busyStream(SourceOptions{}, gated(gate, If(ops.Eq("*n", bad), Throw("bad")), Call(w.do, "*n"))...)
		noError(t, c.Launch(t.Context(), module, Launch{Tasks: busyTasks, Threads: 1}))
		futures := appendTogether(t, c, gate, FullAck)
		// The retries do not wait for the backlog, so an operator soon sees which record keeps failing.
		time.Sleep(busyRecords * busyCost * 3 / 4)
		failing, err := Engine(c).Failing(t.Context(), "M", "s")
		if err != nil || !slices.ContainsFunc(failing, func(f task.FailingRecord) bool { return f.Attempts > 2 }) {
			t.Errorf("during the backlog, the failing records are %+v (%v)", failing, err)
		}
		if errs := awaitAppends(t, futures); len(errs) == 0 || len(errs) > int(longestBusyWait/busyCost) {
			t.Errorf("%d appends have failed because of one bad record", len(errs))
		}
	})
}

func TestManyFailuresShareTheirCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate := make(chan struct{})
		c := NewCluster()
		defer c.Close()
		module := busyStream(SourceOptions{}, gated(gate, Throw("bad"))...)
		noError(t, c.Launch(t.Context(), module, Launch{Tasks: busyTasks, Threads: 1}))
		futures := appendTogether(t, c, gate, AppendAck)
		noError(t, errors.Join(awaitAppends(t, futures)...))
		part, err := Engine(c).(*engine.Cluster).Part("M")
		noError(t, err)
		if turns := part.Stats(time.Second)[0].Turns; turns > 20 {
			t.Errorf("%d turns for %d records that fail", turns, busyRecords)
		}
	})
}

// A burst that one long turn would have accepted is not throttled because it takes many turns. With NoRetry, a
// throttled record would be lost.
func TestBurstIsNotThrottledByItsOwnRecords(t *testing.T) {
	w := &slowWork{cost: busyCost}
	synctest.Test(t, func(t *testing.T) {
		gate := make(chan struct{})
		c := NewCluster()
		defer c.Close()
		wait := func(_ context.Context) (int, error) {
			time.Sleep(5 * time.Second)
			return 0, nil
		}
		module := busyModule(func(setup *Setup, topologies *Topologies) {
			setup.SetOption("s", "topology.stream.max.executing.per.task", 50)
			topologies.Stream("s").SourceWith(SourceOptions{Depot: "*in", Retry: NoRetry}, "*n",
				gated(gate, Call(w.do, "*n"), Async(wait))...)
		})
		noError(t, c.Launch(t.Context(), module, Launch{Tasks: busyTasks, Threads: 1}))
		futures := appendTogether(t, c, gate, FullAck)
		noError(t, errors.Join(awaitAppends(t, futures)...))
		w.check(t, busyRecords, true)
	})
}

// A record does not time out while its last event is waiting on its own thread.
func TestQueuedEventsDoNotTimeOut(t *testing.T) {
	w := &slowWork{cost: 300 * time.Millisecond} // three minutes in all, and the timeout is one
	module := func() *ModuleDef {
		return busyStream(SourceOptions{}, HashPartition(Call(byRemainder, "*n")), Call(w.do, "*n"))
	}
	onBusyThread(t, module, func(t *testing.T, c *Cluster) {
		futures := appendNumbers(t, c.Depot("M", "*in"), busyRecords, FullAck)
		time.Sleep(70 * time.Second) // the next record's event is queued after the timer of the first timeout
		futures = append(futures, c.Depot("M", "*in").AppendAsync(t.Context(), busyRecords))
		noError(t, errors.Join(awaitAppends(t, futures)...))
		w.check(t, busyRecords+1, true)
	})
}

// updateBeforeBacklog appends busyRecords numbers, most of them while an update is waiting for the first ones. It returns
// their futures, and how long the update took.
func updateBeforeBacklog(t *testing.T, c *Cluster, m *ModuleDef, level Option) ([]*Future, time.Duration) {
	const early = 50
	in, start, updated := c.Depot("M", "*in"), time.Now(), make(chan error)
	futures := appendNumbers(t, in, early, level)
	go func() { updated <- c.Update(t.Context(), m) }()
	time.Sleep(longestBusyWait) // virtual time
	for i := early; i < busyRecords; i++ {
		futures = append(futures, in.AppendAsync(t.Context(), i, level))
	}
	noError(t, <-updated)
	return futures, time.Since(start)
}

// The old version processes the records that were appended before Update, and keeps answering reads meanwhile.
func TestUpdateWaitsForEarlierAppends(t *testing.T) {
	migrations := map[string][]Option{"direct": nil, "routed": {DepotMigration("same", func(n int64) int64 { return n })}}
	for name, options := range migrations {
		for _, level := range []Option{FullAck, AppendAck, NoAck} {
			t.Run(fmt.Sprint(name, level), func(t *testing.T) {
				old, updated := &slowWork{cost: 20 * time.Millisecond}, &slowWork{}
				module := func(w *slowWork, options ...Option) *ModuleDef {
					return busyModule(func(setup *Setup, topologies *Topologies) {
						setup.DeclareDepot("*work", HashBy(byRemainder), options...)
						topologies.Stream("s").Source("*work", "*n", Call(w.do, "*n"))
					})
				}
				onBusyThread(t, func() *ModuleDef { return module(old) }, func(t *testing.T, c *Cluster) {
					noError(t, c.Update(t.Context(), module(old, options...)))
					appendNumbers(t, c.Depot("M", "*work"), busyRecords, level)
					done := make(chan error)
					go func() { done <- c.Update(t.Context(), module(updated, options...)) }()
					time.Sleep(time.Second)
					start := time.Now()
					_, err := c.PState("M", "$$other").SelectOne(t.Context(), Key(1))
					if waited := time.Since(start); err != nil || waited > longestBusyWait {
						t.Errorf("a read took %v: %v", waited, err)
					}
					noError(t, <-done)
					old.check(t, busyRecords, true)
				})
			})
		}
	}
}

func TestCanceledUpdateStopsWaitingForAppends(t *testing.T) {
	w := &slowWork{cost: busyCost}
	module := func() *ModuleDef { return busyStream(SourceOptions{}, Call(w.do, "*n")) }
	onBusyThread(t, module, func(t *testing.T, c *Cluster) {
		futures := appendNumbers(t, c.Depot("M", "*in"), busyRecords, FullAck)
		ctx, cancel := context.WithTimeout(t.Context(), longestBusyWait)
		defer cancel()
		if err := c.Update(ctx, module()); !errors.Is(err, context.DeadlineExceeded) || w.calls() == busyRecords {
			t.Errorf("after %d records, got %v", w.calls(), err)
		}
		noError(t, errors.Join(awaitAppends(t, futures)...))
		w.check(t, busyRecords, true)
	})
}

// An update finishes the records that have begun, and leaves the later appends to the new version.
func TestUpdateDuringBacklog(t *testing.T) {
	for _, level := range []Option{FullAck, AppendAck} {
		t.Run(fmt.Sprint(level), func(t *testing.T) {
			w := &slowWork{cost: 20 * time.Millisecond} // the backlog outlasts the time that an update waits
			var copies atomic.Int64
			module := func() *ModuleDef {
				return busyStream(SourceOptions{}, Call(w.do, "*n"), DepotAppend("*other", "*n"), GlobalPartition(),
					inc("all"), Call(func() { copies.Add(1) }))
			}
			onBusyThread(t, module, func(t *testing.T, c *Cluster) {
				futures, took := updateBeforeBacklog(t, c, module(), level)
				if took > 2*time.Second {
					t.Errorf("the update took %v", took)
				}
				noError(t, errors.Join(awaitAppends(t, futures)...))
				time.Sleep(time.Minute) // virtual time
				w.check(t, busyRecords, true)
				if n := total(t, c, busyTasks, "all"); n != busyRecords || copies.Load() != busyRecords {
					t.Errorf("counted %d records in %d events", n, copies.Load())
				}
			})
		})
	}
}

// Close asks each task for its offsets to learn that the appends are stored, so that request must not overtake them.
func TestCloseDuringBacklog(t *testing.T) {
	const records = 100
	w := &slowWork{cost: busyCost}
	c := NewCluster(OnDisk(t.TempDir()))
	module := busyStream(SourceOptions{}, Call(w.do, "*n"))
	noError(t, c.Launch(t.Context(), module, Launch{Tasks: busyTasks, Threads: 1}))
	appendNumbers(t, c.Depot("M", "*in"), records, FullAck)
	noError(t, c.Close())
	w.check(t, records, true)
}

// A cluster that closes without waiting answers every queued request.
func TestCloseAnswersQueuedRequests(t *testing.T) {
	w := &slowWork{cost: busyCost}
	onBusyThread(t, func() *ModuleDef { return busyStream(SourceOptions{}, Call(w.do, "*n")) },
		func(t *testing.T, c *Cluster) {
			futures := appendNumbers(t, c.Depot("M", "*in"), busyRecords, FullAck)
			time.Sleep(busyRecords * busyCost / 2)
			c.Close()
			if refused := len(awaitAppends(t, futures)); refused == 0 || refused+w.calls() != busyRecords {
				t.Errorf("%d appends were refused, and %d processed", refused, w.calls())
			}
		})
}

// An event that has run before an update is not repeated because its report was waiting behind the backlog.
func TestUpdateDuringBacklogOfHops(t *testing.T) {
	w := &slowWork{cost: 20 * time.Millisecond}
	module := func() *ModuleDef { return busyStream(SourceOptions{}, GlobalPartition(), Call(w.do, "*n")) }
	onBusyThread(t, module, func(t *testing.T, c *Cluster) {
		futures, _ := updateBeforeBacklog(t, c, module(), FullAck)
		noError(t, errors.Join(awaitAppends(t, futures)...))
		if repeated := w.calls() - busyRecords; repeated < 0 || repeated > 2 { // those of the last turn can be repeated
			t.Errorf("%d calls for %d records", w.calls(), busyRecords)
		}
	})
}

// A microbatch reads ever larger portions, also where a migration has dropped most records.
func TestMicrobatchPassesDroppedRecordsQuickly(t *testing.T) {
	module := func(options ...Option) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random, append(options, Global)...)
			if len(options) > 0 {
				topologies.Microbatch("mb").SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "%mb", Invoke("%mb"))
			}
		})
	}
	onBusyThread(t, func() *ModuleDef { return module() }, func(t *testing.T, c *Cluster) {
		awaitAppends(t, appendNumbers(t, c.Depot("M", "*in"), busyRecords, FullAck))
		noError(t, c.Update(t.Context(), module(DepotMigration("drop", func(any) any { return Tombstone }))))
		time.Sleep(5 * time.Second) // virtual time
		part, err := Engine(c).(*engine.Cluster).Part("M")
		noError(t, err)
		if s := part.Stats(time.Second)[0]; s.Turns > busyRecords/10 || s.Topologies[0].Behind > 0 {
			t.Errorf("after %d turns, %d records remain", s.Turns, s.Topologies[0].Behind)
		}
	})
}

// A client that waits for each group of appends to be stored is slowed down to the pace of the records' later events.
// Its records then neither time out nor run twice in an update.
func TestBacklogOfEventsSlowsDownAppends(t *testing.T) {
	const group = 20
	for name, later := range map[string]Stmt{
		"hop": GlobalPartition(), "append": DepotAppend("*next", "*n"), "query": InvokeQuery("slow", "*n"),
	} {
		t.Run(name, func(t *testing.T) {
			w := &slowWork{cost: 50 * time.Millisecond}
			module := func() *ModuleDef {
				return busyModule(func(setup *Setup, topologies *Topologies) {
					setup.DeclareDepot("*next", Random)
					topologies.Stream("next").Source("*next", "*n", Call(w.do, "*n"))
					topologies.Query("slow", In("*n"), "*m", Call(w.do, "*n").Out("*m"), OriginPartition())
					topologies.Stream("s").Source("*in", "*n", later, If(name == "hop", Call(w.do, "*n")))
				})
			}
			onBusyThread(t, module, func(t *testing.T, c *Cluster) {
				for sent := 0; sent < busyRecords; {
					var futures []*Future
					for range group {
						futures = append(futures, c.Depot("M", "*in").AppendAsync(t.Context(), sent, AppendAck))
						sent++
					}
					noError(t, errors.Join(awaitAppends(t, futures)...))
					// After the update, a source can be catching up, which does not slow down appends.
					if lag := sent - w.calls(); lag > 2*group && sent <= busyRecords/2 {
						t.Fatalf("%d of %d stored records are unfinished", lag, sent)
					}
					if sent == busyRecords/2 {
						noError(t, c.Update(t.Context(), module()))
					}
				}
				time.Sleep(time.Minute) // virtual time
				w.check(t, busyRecords, name != "query")
			})
		})
	}
}

// Close stores what a topology has appended with NoAck, because its source records count as processed.
func TestCloseKeepsQueuedNoAckAppends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, w := t.TempDir(), &slowWork{cost: busyCost}
		open := func() *Cluster {
			c := NewCluster(OnDisk(dir))
			noError(t, c.Launch(t.Context(), busyModule(func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*copies", Random)
				topologies.Stream("copy").Source("*in", "*n", DepotAppend("*copies", "*n", NoAck))
				topologies.Stream("slow").Source("*copies", "*n", Call(w.do, "*n"))
			}), Launch{Tasks: busyTasks, Threads: 1}))
			return c
		}
		c := open()
		noError(t, errors.Join(awaitAppends(t, appendNumbers(t, c.Depot("M", "*in"), busyRecords, FullAck))...))
		noError(t, c.Close())
		if w.calls() == busyRecords {
			t.Fatal("no copy was queued, so the test proves nothing")
		}
		defer open().Close()
		time.Sleep(time.Minute) // virtual time
		w.check(t, busyRecords, true)
	})
}

// Close does not store another module's queued FullAck appends, because that module will retry them.
func TestCloseDoesNotDoubleQueuedMirrorAppends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, w := t.TempDir(), &slowWork{cost: busyCost}
		open := func() *Cluster {
			c := NewCluster(OnDisk(dir))
			launched(t, c, busyStream(SourceOptions{}, Call(w.do, "*n")), 1)
			launched(t, c, Module("Sender", func(setup *Setup, topologies *Topologies) { // it stops after M
				setup.DeclareDepot("*in", Random)
				setup.MirrorDepot("*target", "M", "*in")
				topologies.Stream("s").Source("*in", "*n", HashPartitionOf("*target", "key"),
					If(ops.Eq("*n", busyRecords-1), DepotAppend("*target", "*n", NoAck)),
					If(ops.Not(ops.Eq("*n", busyRecords-1)), DepotAppend("*target", "*n", FullAck)))
			}), 1)
			return c
		}
		c := open()
		noError(t, errors.Join(awaitAppends(t, appendNumbers(t, c.Depot("Sender", "*in"), busyRecords, AppendAck))...))
		time.Sleep(busyCost) // virtual time
		noError(t, c.Close())
		if w.calls() >= busyRecords/2 {
			t.Fatal("few appends were queued, so the test proves nothing")
		}
		defer open().Close()
		time.Sleep(time.Minute)
		// The appends of the last turn can be stored twice, if Sender stops before it receives their acknowledgments.
		if n := w.calls(); n < busyRecords || n > busyRecords+busyRecords/10 {
			t.Errorf("%d records were processed for %d appends", n, busyRecords)
		}
	})
}

// The threads that store the last appends know no topologies, so they must not trim what those have yet to process.
func TestCloseDoesNotTrimUnprocessedRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, w, batched := t.TempDir(), &slowWork{cost: busyCost}, &slowWork{}
		open := func() *Cluster {
			c := NewCluster(OnDisk(dir))
			noError(t, c.Launch(t.Context(), busyModule(func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*copies", Random)
				setup.SetOption("*in", "depot.max.entries.per.partition", 10)
				topologies.Stream("copy").Source("*in", "*n", DepotAppend("*copies", "*n", NoAck))
				topologies.Stream("slow").Source("*copies", "*n", Call(w.do, "*n"))
				topologies.Microbatch("mb").Source("*in", "%mb", Invoke("%mb").Out("*n"), Call(batched.do, "*n"))
			}), Launch{Tasks: busyTasks, Threads: 1}))
			return c
		}
		c := open()
		noError(t, c.PauseMicrobatch(t.Context(), "M", "mb"))
		time.Sleep(time.Hour) // virtual time, in which a trim becomes due
		noError(t, errors.Join(awaitAppends(t, appendNumbers(t, c.Depot("M", "*in"), busyRecords, FullAck))...))
		noError(t, c.Close())
		if w.calls() == busyRecords {
			t.Fatal("no copy was queued, so the test proves nothing")
		}
		c = open()
		defer c.Close()
		noError(t, c.ResumeMicrobatch(t.Context(), "M", "mb"))
		time.Sleep(time.Minute)
		batched.check(t, busyRecords, true)
	})
}

// A worker puts a Measure between the appends of other modules, which must not make them wait for a backlog of events.
func TestMeasureDoesNotDelayMirrorAppends(t *testing.T) {
	w := &slowWork{cost: busyCost}
	module := func() *ModuleDef {
		return busyStream(SourceOptions{}, ops.Range(0, busyRecords).Out("*i"), GlobalPartition(), Call(w.do, "*i"))
	}
	onBusyThread(t, module, func(t *testing.T, c *Cluster) {
		part, err := Engine(c).(*engine.Cluster).Part("M")
		noError(t, err)
		appendNumbers(t, c.Depot("M", "*in"), 1, AppendAck)
		time.Sleep(longestBusyWait)
		start, reported := time.Now(), make(chan struct{})
		part.Deliver(&task.Measure{Queue: task.MirrorQueue, Report: func(task.Stats) { close(reported) }})
		<-reported
		if waited := time.Since(start); waited > longestBusyWait || w.calls() == busyRecords {
			t.Errorf("the Measure waited %v, for %d events", waited, w.calls())
		}
	})
}

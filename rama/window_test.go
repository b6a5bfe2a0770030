package rama_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// The tests in this file check that the window of a stream topology holds back no more than it must.

func takes(d time.Duration) Stmt { return Call(func() { time.Sleep(d) }) }

// onEightThreads launches a module in virtual time. Its depots *a, *b and *c have one partition each.
func onEightThreads(t *testing.T, declare func(*Setup, *Topologies), test func(*testing.T, *Cluster, *ModuleDef)) {
	synctest.Test(t, func(t *testing.T) {
		module := Module("M", func(setup *Setup, topologies *Topologies) {
			for _, depot := range []string{"*a", "*b", "*c"} {
				setup.DeclareDepot(depot, Random, Global)
			}
			declare(setup, topologies)
		})
		c := NewCluster()
		defer c.Close()
		noError(t, c.Launch(t.Context(), module, Launch{Tasks: 8, Threads: 8}))
		test(t, c, module)
	})
}

// processWithin fails unless n records for the depot *a are processed within limit.
func processWithin(t *testing.T, c *Cluster, n int, limit time.Duration) {
	t.Helper()
	start := time.Now()
	noError(t, errors.Join(awaitAppends(t, appendNumbers(t, c.Depot("M", "*a"), n, FullAck))...))
	if took := time.Since(start); took > limit {
		t.Errorf("%d records took %v, want at most %v", n, took, limit)
	}
}

func TestWindowIgnoresTheLoadOfOthers(t *testing.T) {
	for name, body := range map[string]Stmt{"hop": DirectPartition(1), "query": InvokeQuery("quick")} {
		t.Run(name, func(t *testing.T) {
			declare := func(_ *Setup, topologies *Topologies) {
				topologies.Stream("quick stream").Source("*a", "*n", body, takes(0))
				topologies.Stream("slow stream").Source("*b", "*n", DirectPartition(1), takes(20*time.Millisecond))
				for name, cost := range map[string]time.Duration{"quick": 0, "slow": 20 * time.Millisecond} {
					topologies.Query(name, In(), "*r", DirectPartition(1), takes(cost), Let(1).Out("*r"), OriginPartition())
				}
			}
			onEightThreads(t, declare, func(t *testing.T, c *Cluster, _ *ModuleDef) {
				var stop atomic.Bool
				var clients sync.WaitGroup
				for range 50 {
					clients.Go(func() {
						for err := error(nil); !stop.Load() && err == nil; {
							if name == "hop" {
								_, err = c.Depot("M", "*b").Append(t.Context(), 1)
							} else {
								_, err = c.Query("M", "slow").Invoke(t.Context())
							}
						}
					})
				}
				time.Sleep(3 * time.Second)
				processWithin(t, c, 500, 10*time.Second)
				stop.Store(true)
				clients.Wait()
			})
		})
	}
}

func TestWaitingRecordsLeaveTheWindow(t *testing.T) {
	for _, waiting := range []int{1, 3, 4, 8} {
		t.Run(fmt.Sprint(waiting), func(t *testing.T) {
			declare := func(_ *Setup, topologies *Topologies) {
				topologies.Stream("slow").Source("*b", "*n", Async(sleeps(25*time.Second)))
				topologies.Stream("s").Source("*a", "*n", If(ops.Lt("*n", 0), DepotAppend("*b", "*n", FullAck)),
					DirectPartition(ops.Mod("*n", 8)), takes(20*time.Millisecond))
			}
			onEightThreads(t, declare, func(t *testing.T, c *Cluster, _ *ModuleDef) {
				for range waiting {
					c.Depot("M", "*a").AppendAsync(t.Context(), -8)
				}
				// The work takes 2.5 seconds, and a window of waiting records admits one more in each second.
				processWithin(t, c, 1000, time.Duration(5+max(0, waiting-3))*time.Second)
				time.Sleep(time.Minute) // virtual time, in which the functions return
			})
		})
	}
}

func TestWindowsOfTopologiesThatWaitForEachOther(t *testing.T) {
	declare := func(_ *Setup, topologies *Topologies) {
		first := topologies.Stream("first")
		first.Source("*a", "*n", DepotAppend("*b", "*n", FullAck))
		topologies.Stream("second").Source("*b", "*n", DepotAppend("*c", "*n", FullAck))
		first.Source("*c", "*n", takes(0))
	}
	onEightThreads(t, declare, func(t *testing.T, c *Cluster, _ *ModuleDef) {
		processWithin(t, c, 100, time.Millisecond)
		time.Sleep(time.Minute) // the windows start over
		// Now the awaited records are behind those of a client, which the window holds back.
		futures := appendNumbers(t, c.Depot("M", "*a"), 100, FullAck)
		futures = append(futures, appendNumbers(t, c.Depot("M", "*c"), 100, FullAck)...)
		// The window opens after 2 seconds. In some schedules, an append behind the client's records is reported as
		// crowded, which postpones that by 10 seconds.
		processWithin(t, c, 100, 13*time.Second)
		noError(t, errors.Join(awaitAppends(t, futures)...))
	})
}

func TestUpdateDuringFanOutsRepeatsNothing(t *testing.T) {
	const records, fanOut = 60, 100
	var begun atomic.Int64
	declare := func(_ *Setup, topologies *Topologies) {
		topologies.Stream("s").Source("*a", "*n", Call(func() { begun.Add(1) }),
			ops.Range(0, fanOut).Out("*i"), DirectPartition(1), takes(20*time.Millisecond))
	}
	onEightThreads(t, declare, func(t *testing.T, c *Cluster, module *ModuleDef) {
		futures := appendNumbers(t, c.Depot("M", "*a"), records, FullAck)
		time.Sleep(time.Minute)
		noError(t, c.Update(t.Context(), module))
		noError(t, errors.Join(awaitAppends(t, futures)...))
		if begun.Load() != records {
			t.Errorf("%d records have begun %d times", records, begun.Load())
		}
	})
}

func TestEndlessRecursionOfARecordsQueryTimesOut(t *testing.T) {
	declare := func(_ *Setup, topologies *Topologies) {
		topologies.Stream("s").SourceWith(SourceOptions{Depot: "*a", Retry: NoRetry}, "*n", InvokeQuery("endless"))
		topologies.Query("endless", In(), "*r", takes(100*time.Millisecond), InvokeQuery("endless").Out("*r"),
			OriginPartition())
	}
	onEightThreads(t, declare, func(t *testing.T, c *Cluster, _ *ModuleDef) {
		if _, err := c.Depot("M", "*a").Append(timeoutContext(t), 1); !errors.Is(err, ErrTimeout) {
			t.Errorf("got %v, want a timeout of the query", err)
		}
	})
}

// withStream launches a module whose stream topology runs body for each record *n of the depot *a.
func withStream(t *testing.T, body []Stmt, test func(t *testing.T, d *Depot)) {
	declare := func(_ *Setup, topologies *Topologies) {
		topologies.Stream("s").Source("*a", "*n", body...)
		topologies.Query("remote", In(), "*zero", Async(sleeps(3*time.Second)).Out("*zero"), OriginPartition())
	}
	onEightThreads(t, declare, func(t *testing.T, c *Cluster, _ *ModuleDef) { test(t, c.Depot("M", "*a")) })
}

func sleeps(d time.Duration) func(context.Context) int {
	return func(context.Context) int {
		time.Sleep(d)
		return 0
	}
}

// The window must not serialize work that can run in parallel.
func TestWindowKeepsThreadsBusy(t *testing.T) {
	spread := DirectPartition(ops.Mod("*n", 8))
	for name, test := range map[string]struct {
		body    []Stmt
		records int
		limit   time.Duration
	}{
		"slow events":      {[]Stmt{spread, takes(50 * time.Millisecond)}, 4000, 30 * time.Second},
		"very slow events": {[]Stmt{spread, takes(1500 * time.Millisecond)}, 400, 90 * time.Second},
		"fan-outs": {
			[]Stmt{ops.Range(0, 50).Out("*i"), spread, takes(30 * time.Millisecond)}, 400, 90 * time.Second,
		},
		"Async":             {[]Stmt{Async(sleeps(3 * time.Second)), spread}, 2000, 4 * time.Second},
		"Async after a hop": {[]Stmt{spread, Async(sleeps(3 * time.Second))}, 2000, 4 * time.Second},
		"Async in a query":  {[]Stmt{InvokeQuery("remote")}, 2000, 7 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			withStream(t, test.body, func(t *testing.T, d *Depot) {
				start := time.Now()
				noError(t, errors.Join(awaitAppends(t, appendNumbers(t, d, test.records, FullAck))...))
				if took := time.Since(start); took > test.limit {
					t.Errorf("took %v, want at most %v", took, test.limit)
				}
			})
		})
	}
}

func TestLongRecordsDoNotFillTheWindow(t *testing.T) {
	const long, steps = 10, 2000
	loop := Loop(Vars("*i", 0), Call(func() { time.Sleep(10 * time.Millisecond) }),
		If(ops.Lt("*i", steps), DirectPartition(ops.Mod(ops.Plus("*i", "*n"), 8)), Continue(ops.Inc("*i"))))
	withStream(t, []Stmt{If(ops.Lt("*n", long), loop), DirectPartition(1)}, func(t *testing.T, d *Depot) {
		futures := appendNumbers(t, d, long, FullAck)
		start := time.Now()
		noError(t, errorOf(d.Append(t.Context(), long)))
		if waited := time.Since(start); waited > 4*time.Second {
			t.Errorf("a quick record waited %v", waited)
		}
		noError(t, errors.Join(awaitAppends(t, futures)...))
	})
}

// A thread that is stuck blocks neither AppendAck nor the records that do not need it for long.
func TestBlockedTargetDoesNotStopTheOthers(t *testing.T) {
	const stuck = 20
	var release sync.WaitGroup
	body := []Stmt{If(ops.Lt("*n", stuck), DirectPartition(1), Call(release.Wait)), DirectPartition(2)}
	withStream(t, body, func(t *testing.T, d *Depot) {
		release.Add(1)
		defer release.Done()
		start := time.Now()
		noError(t, errors.Join(awaitAppends(t, appendNumbers(t, d, stuck, AppendAck))...))
		if waited := time.Since(start); waited > 11*time.Second {
			t.Errorf("AppendAck waited %v", waited)
		}
		noError(t, errorOf(d.Append(t.Context(), stuck)))
		if waited := time.Since(start); waited > time.Minute {
			t.Errorf("a record that does not need the blocked thread waited %v", waited)
		}
	})
}

func TestBurstBesideAWaitingRecordIsSlowedDown(t *testing.T) {
	const records = 12_000
	w := &slowWork{cost: 5 * time.Millisecond}
	body := []Stmt{If(ops.Lt("*n", 0), Async(sleeps(25*time.Second))).Else(DirectPartition(1), Call(w.do, "*n"))}
	withStream(t, body, func(t *testing.T, d *Depot) {
		d.AppendAsync(t.Context(), -1)
		time.Sleep(12 * time.Second)
		noError(t, errors.Join(awaitAppends(t, appendNumbers(t, d, records, AppendAck))...))
		if w.calls() < records*9/10 {
			t.Errorf("the appends have returned after %d of %d records", w.calls(), records)
		}
	})
}

// Another topology waits for a record at the end of a slow backlog. Only that record may be repeated by an update.
func TestAwaitedRecordDoesNotBeginTheBacklog(t *testing.T) {
	const records = 300
	var begun atomic.Int64
	declare := func(_ *Setup, topologies *Topologies) {
		topologies.Stream("s").Source("*a", "*n", If(ops.Gt("*n", -1), Call(func() { begun.Add(1) })),
			DirectPartition(1), takes(300*time.Millisecond))
		topologies.Stream("other").Source("*b", "*n", DepotAppend("*a", -1, FullAck))
	}
	onEightThreads(t, declare, func(t *testing.T, c *Cluster, module *ModuleDef) {
		futures := appendNumbers(t, c.Depot("M", "*a"), records, FullAck)
		futures = append(futures, appendNumbers(t, c.Depot("M", "*b"), 1, FullAck)...)
		time.Sleep(20 * time.Second)
		noError(t, c.Update(t.Context(), module))
		noError(t, errors.Join(awaitAppends(t, futures)...))
		if begun.Load() != records {
			t.Errorf("%d records have begun %d times", records, begun.Load())
		}
	})
}

package rama_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestWallClockJumps checks the effect of jumps in the wall clock. Ticks, retries and timeouts must use the monotonic
// clock. Stored and displayed times must use the wall clock.
func TestWallClockJumps(t *testing.T) {
	const hour = 3600_000
	var wallMillis, monoNanos atomic.Int64
	wallMillis.Store(1000 * hour)
	old := runenv.Set(runenv.Settings{Scheduler: func(uint64) sched.Scheduler {
		return &sched.Real{Now: wallMillis.Load, Nanos: monoNanos.Load}
	}})
	c := NewCluster()
	runenv.Set(old)
	defer c.Close()
	r := failing(map[int64]int{7: 1})
	release := make(chan int)
	launched(t, c, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareTickDepot("*tick", time.Minute)
		setup.DeclareDepot("*in", HashBy("k"))
		waitForRetry(setup)
		s := topologies.Stream("t")
		counts(s)
		s.Source("*tick", "*t", inc("ticks"))
		s.Source("*in", Keys("*n"),
			Call(r.run, "*n"),
			If(ops.Eq("*n", 1), Async(func(context.Context) int { return <-release }).Out("*got")),
			inc("*n"),
			AckReturn(ops.NowMillis()))
	}), 1)
	// advance moves the monotonic clock forward by d, and returns the number of ticks processed. It reads the count
	// twice, because the first read only wakes the thread to process the due ticks.
	advance := func(d time.Duration) int64 {
		monoNanos.Add(int64(d))
		total(t, c, 1, "ticks")
		return total(t, c, 1, "ticks")
	}
	in := c.Depot("M", "*in")
	want := advance(0)
	for _, jump := range []int64{0, -hour, 24 * hour, 0} {
		wallMillis.Add(jump)
		for range 5 {
			want++
			if n := advance(time.Minute); n != want {
				t.Fatalf("the clock was set by %d ms: %d ticks, not %d", jump, n, want)
			}
		}
		if acks, err := in.Append(t.Context(), M{"n": 0}); err != nil || !Equal(acks["t"], wallMillis.Load()) {
			t.Errorf("at %d, the time of an event is %v, %v", wallMillis.Load(), acks, err)
		}
	}

	slow := in.AppendAsync(t.Context(), M{"n": 1})
	advance(0)
	wallMillis.Add(hour)
	advance(time.Second)
	release <- 1
	if _, err := slow.Wait(t.Context()); err != nil {
		t.Errorf("the clock was set forward while a record was processed: %v", err)
	}
	slow = in.AppendAsync(t.Context(), M{"n": 1})
	advance(0)
	wallMillis.Add(-hour)
	advance(2 * time.Minute)
	suite.Eventually(t, "the record times out", func() bool {
		fs, _ := Engine(c).Failing(t.Context(), "M", "t")
		return len(fs) > 0
	})
	if fs, err := Engine(c).Failing(t.Context(), "M", "t"); err != nil || len(fs) != 1 ||
		!errors.Is(fs[0].Why, task.ErrTimeout) || fs[0].NextMillis != wallMillis.Load()+100 {
		t.Errorf("failing: %+v, %v", fs, err)
	}
	advance(time.Second)
	release <- 1
	release <- 1
	if _, err := slow.Wait(t.Context()); err != nil {
		t.Error(err)
	}

	retried := in.AppendAsync(t.Context(), M{"n": 7})
	advance(0)
	wallMillis.Add(-24 * hour)
	advance(time.Second)
	if _, err := retried.Wait(t.Context()); err != nil || r.count(7) != 2 {
		t.Errorf("a record that failed once ran %d times: %v", r.count(7), err)
	}
}

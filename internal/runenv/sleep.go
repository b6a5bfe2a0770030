package runenv

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// This file lets an interpreted program sleep without really waiting. A sleep advances the clocks of the program and of
// its simulated clusters. It takes real time if the program has other goroutines or timers.

// openSim is the simulation of a cluster that has not been closed yet.
type openSim struct {
	*sched.Sim
	pendingSleep atomic.Int64 // nanoseconds of sleep not yet added to the simulated clock
	// Sleep must not skip ahead in time while the program's callbacks are still handling results. busyChecks holds the
	// functions that detect this (see WaitsFor). It is guarded by mu.
	busyChecks []func() bool
}

// WaitsFor makes Sleep wait until busy returns false before skipping ahead in time. busy must report whether the
// program's callbacks are still handling results from sim.
func WaitsFor(sim *sched.Sim, busy func() bool) {
	mu.Lock()
	defer mu.Unlock()
	for _, s := range current.sims {
		if s.Sim == sim {
			s.busyChecks = append(s.busyChecks, busy)
		}
	}
}

// advanceSims moves the simulated clocks forward by d, and waits for any program callbacks that this triggers. The wait
// lasts at most d in real time, and ends early if isReady returns true. advanceSims returns the last result of isReady.
func advanceSims(sims []*openSim, d time.Duration, isReady func() bool) bool {
	for _, s := range sims {
		s.sleep(d)
	}
	return awaitCallbacks(sims, d, isReady)
}

func awaitCallbacks(sims []*openSim, d time.Duration, isReady func() bool) bool {
	var busyChecks []func() bool
	for _, s := range sims {
		mu.Lock()
		busyChecks = append(busyChecks, s.busyChecks...)
		mu.Unlock()
	}
	for end := time.Now().Add(d); ; time.Sleep(time.Microsecond) {
		busy := slices.ContainsFunc(busyChecks, func(busy func() bool) bool { return busy() })
		if done := isReady(); done || !busy || time.Now().After(end) {
			return done
		}
	}
}

// AwaitCallbacks waits, for at most limit, until the program's callbacks have handled all results from sim.
func AwaitCallbacks(sim *sched.Sim, limit time.Duration) {
	sims := slices.DeleteFunc(slices.Clone(Get().sims), func(s *openSim) bool { return s.Sim != sim })
	awaitCallbacks(sims, limit, func() bool { return false })
}

const (
	// Sleeps of up to shortSleep do not advance the simulated clock until they add up to sleepBatch. This keeps a
	// polling loop from changing the order of events in a run with seeded faults. The loop still makes progress,
	// because each response advances the clock.
	shortSleep = 10 * time.Millisecond
	sleepBatch = time.Second
)

func (s *openSim) shouldBatch(d time.Duration) bool {
	return d <= shortSleep && s.Plan != nil && !s.Ordered
}

func (s *openSim) sleep(d time.Duration) {
	pending := time.Duration(s.pendingSleep.Add(int64(d)))
	if s.shouldBatch(d) && pending < sleepBatch || s.Held() {
		return
	}
	s.pendingSleep.Add(-int64(pending.Truncate(time.Millisecond)))
	s.Advance(pending.Milliseconds())
}

// UsesRealTime records that the program has a cluster that is not simulated. From then on, the program's sleeps and
// timeouts take real time, instead of being skipped.
func UsesRealTime() {
	mu.Lock()
	defer mu.Unlock()
	current.realTime = true
}

// idleSims returns the open simulations if all of them are idle, and otherwise nil. A busy simulation must not be
// advanced, because the caller may be running inside it.
func (s Settings) idleSims() []*openSim {
	if slices.ContainsFunc(s.sims, (*openSim).Busy) {
		return nil
	}
	return s.sims
}

// Sleep replaces time.Sleep in an interpreted program. It also advances the clocks of the program's simulated clusters.
// canSkip allows the real wait to be skipped; set it only if the program has no other goroutines or timers.
func Sleep(d time.Duration, canSkip bool) {
	env := Get()
	sims := env.idleSims()
	switch {
	case d <= 0 || env.ReplayClock != nil:
		return
	case len(sims) > 0 && canSkip && !env.realTime:
		advanceSims(sims, d, func() bool { return false })
		fastForward(d)
		return
	}
	before := make([]int64, len(sims))
	for i, s := range sims {
		before[i] = s.NowMillis()
	}
	if n := len(env.sims); n > 0 && env.sims[n-1].shouldBatch(d) {
		time.Sleep(min(d, time.Microsecond))
	} else {
		time.Sleep(d)
	}
	// Each simulated clock must advance by d too. Other goroutines may have moved a clock during the sleep, so add only
	// the time that is still missing.
	for i, s := range sims {
		if left := d - time.Duration(s.NowMillis()-before[i])*time.Millisecond; left > 0 {
			s.sleep(left)
		}
	}
}

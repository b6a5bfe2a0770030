package runenv

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// When an interpreted program sleeps, the clocks of its simulated clusters advance. There is no need to wait in real
// time, unless the program has other goroutines or timers. The program does not notice a skipped wait, because its
// clock is the system clock plus all skipped time.

// openSim is the simulation of a cluster that has not been closed yet.
type openSim struct {
	*sched.Sim
	pendingSleep atomic.Int64 // nanoseconds of sleep not yet added to the simulated clock
	// busyChecks report whether the simulation is still delivering results to the program's callbacks. WaitsFor adds to
	// this slice, which is guarded by mu.
	busyChecks []func() bool
}

// WaitsFor registers a check that Sleep makes before it skips ahead in time. The busy function must return true while
// the program's callbacks are still handling results from sim. Sleep does not skip ahead until they are done.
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
	var busyChecks []func() bool
	for _, s := range sims {
		s.sleep(d)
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

const (
	// In a simulation with seeded faults, the sleeps of a polling loop must not change the order of events. So a sleep
	// of up to shortSleep does not advance the simulated clock right away. Such sleeps are saved up until they total
	// sleepBatch. The loop still makes progress, because each response advances the clock.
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
	case d <= 0:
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

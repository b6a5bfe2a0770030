package runenv

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// When an interpreted program sleeps, the clocks of its simulated clusters advance. If nothing else can happen during
// the sleep, the real wait is skipped. The program's own clock is the system clock plus the skipped time.
//
// Time is not skipped if the program has other goroutines or timers, because they need real time to pass.

// openSim is the simulation of a cluster that has not been closed yet.
type openSim struct {
	*sched.Sim
	pendingSleep atomic.Int64 // nanoseconds of sleep not yet added to the simulated clock
	// busyChecks holds the functions passed to WaitsFor. Each returns true while the program is still handling results
	// from this simulation. The slice is guarded by mu.
	busyChecks []func() bool
}

// WaitsFor keeps Sleep from fast-forwarding the clock while results from sim are still being delivered to the program's
// callbacks. busy must report whether such a delivery is in progress.
func WaitsFor(sim *sched.Sim, busy func() bool) {
	mu.Lock()
	defer mu.Unlock()
	for _, s := range current.sims {
		if s.Sim == sim {
			s.busyChecks = append(s.busyChecks, busy)
		}
	}
}

// advanceSims advances the simulations by d. This may trigger callbacks in the program, so advanceSims then waits for
// them to finish. It stops waiting when isReady returns true, or after d of real time. It returns the last result of
// isReady.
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
	// Sleeps of at most shortSleep are added up, and advance the simulated clock only when their total reaches
	// sleepBatch. This applies to simulations with seeded faults, where the sleeps of a polling loop must not change
	// the order of events. Such a loop still makes progress, because each response also advances the clock.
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
	// Make sure that each simulation has advanced by d. Other goroutines may have advanced it during the sleep, so add
	// only the remainder.
	for i, s := range sims {
		if left := d - time.Duration(s.NowMillis()-before[i])*time.Millisecond; left > 0 {
			s.sleep(left)
		}
	}
}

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
// Time is not skipped if the program has other goroutines or timers, because they need real time to pass. The caller of
// Sleep indicates this by passing alone=false.

// openSim is a simulation whose cluster is open.
type openSim struct {
	*sched.Sim
	owed atomic.Int64 // nanoseconds of sleep not yet added to the simulated clock
	// callbacks holds the functions passed to WaitsFor. Each returns true while the program is still handling results
	// from this simulation. The slice is guarded by mu.
	callbacks []func() bool
}

// WaitsFor registers a function that reports whether results from sim are still being delivered to the program's
// callbacks. Sleep does not skip time while that function returns true.
func WaitsFor(sim *sched.Sim, busy func() bool) {
	mu.Lock()
	defer mu.Unlock()
	for _, s := range current.sims {
		if s.Sim == sim {
			s.callbacks = append(s.callbacks, busy)
		}
	}
}

// advanceSims advances the simulations by d. This may trigger callbacks in the program, so it then waits for them to
// finish. It stops waiting early if ready() returns true, and waits at most d of real time. It returns the last result
// of ready().
func advanceSims(sims []*openSim, d time.Duration, ready func() bool) bool {
	var callbacks []func() bool
	for _, s := range sims {
		s.sleep(d)
		mu.Lock()
		callbacks = append(callbacks, s.callbacks...)
		mu.Unlock()
	}
	for end := time.Now().Add(d); ; time.Sleep(time.Microsecond) {
		busy := slices.ContainsFunc(callbacks, func(busy func() bool) bool { return busy() })
		if done := ready(); done || !busy || time.Now().After(end) {
			return done
		}
	}
}

const (
	// Sleeps of up to shortPause are accumulated, and advance the simulated clock only when they add up to pauseBatch.
	// This applies to simulations with seeded faults, where the sleeps of a polling loop must not change the order of
	// events. Such a loop still makes progress, because each response also advances the clock.
	shortPause = 10 * time.Millisecond
	pauseBatch = time.Second
)

func (s *openSim) batches(d time.Duration) bool {
	return d <= shortPause && s.Plan != nil && !s.Ordered
}

func (s *openSim) sleep(d time.Duration) {
	owed := time.Duration(s.owed.Add(int64(d)))
	if s.batches(d) && owed < pauseBatch || s.Held() {
		return
	}
	s.owed.Add(-int64(owed.Truncate(time.Millisecond)))
	s.Advance(owed.Milliseconds())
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
// Pass alone = true if the program has no other goroutines or timers, which allows the real wait to be skipped.
func Sleep(d time.Duration, alone bool) {
	env := Get()
	sims := env.idleSims()
	switch {
	case d <= 0:
		return
	case len(sims) > 0 && alone && !env.realTime:
		advanceSims(sims, d, func() bool { return false })
		skip(d)
		return
	}
	before := make([]int64, len(sims))
	for i, s := range sims {
		before[i] = s.NowMillis()
	}
	if n := len(env.sims); n > 0 && env.sims[n-1].batches(d) {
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

package runenv

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// An alarm is the timer behind time.After and context.WithTimeout in an interpreted program. It follows the program's
// clock, so fast-forwarding that clock makes it fire sooner.
type alarm struct {
	deadline time.Time // on the program's clock (see Now)
	channel  uintptr   // the address of the channel that becomes ready when the alarm fires
	fire     func()
}

var (
	// skipped is the total time by which the program's clock has been fast-forwarded, in nanoseconds.
	skipped atomic.Int64
	alarms  struct {
		sync.Mutex
		set map[*alarm]bool
	}
)

// Now replaces time.Now in an interpreted program. It returns the real time plus the time that fastForward has skipped.
func Now() time.Time { return time.Now().Add(time.Duration(skipped.Load())) }

// fastForward advances the program's clock by d, and fires the alarms that become due.
func fastForward(d time.Duration) {
	skipped.Add(int64(d))
	for _, a := range alarmsWhere(func(a *alarm) bool { return !a.deadline.After(Now()) }) {
		a.fire()
	}
}

// alarmsWhere returns the matching alarms, earliest first.
func alarmsWhere(match func(a *alarm) bool) (out []*alarm) {
	alarms.Lock()
	defer alarms.Unlock()
	for a := range alarms.set {
		if match(a) {
			out = append(out, a)
		}
	}
	slices.SortFunc(out, func(a, b *alarm) int { return a.deadline.Compare(b.deadline) })
	return out
}

// setAlarm calls f once after d, unless stop is called first. Pass the channel that f sends on or closes, so that Await
// can look up the alarm by channel.
func setAlarm(d time.Duration, channel any, f func()) (stop func()) {
	a := &alarm{deadline: Now().Add(d), channel: reflect.ValueOf(channel).Pointer()}
	var timer *time.Timer
	remove := func() (wasSet bool) {
		alarms.Lock()
		defer alarms.Unlock()
		wasSet = alarms.set[a]
		delete(alarms.set, a)
		timer.Stop()
		return wasSet
	}
	a.fire = func() {
		if remove() {
			f()
		}
	}
	alarms.Lock()
	defer alarms.Unlock()
	if alarms.set == nil {
		alarms.set = map[*alarm]bool{}
	}
	alarms.set[a], timer = true, time.AfterFunc(d, a.fire)
	return func() { remove() }
}

// canFastForward reports whether the program's clock can be fast-forwarded. That is possible only if all clusters are
// simulated.
func canFastForward() bool {
	env := Get()
	return !env.realTime && (len(env.sims) > 0 || env.Scheduler != nil)
}

// After is time.After for an interpreted program.
func After(d time.Duration) <-chan time.Time {
	if !canFastForward() {
		return time.After(d)
	}
	c := make(chan time.Time, 1)
	setAlarm(d, c, func() { c <- Now() })
	return c
}

// WithTimeout is context.WithTimeout for an interpreted program.
func WithTimeout(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if !canFastForward() {
		return context.WithTimeout(parent, d)
	}
	timed, cancel := context.WithTimeout(parent, d)
	inner, expire := context.WithCancelCause(timed)
	stop := setAlarm(d, inner.Done(), func() { expire(context.DeadlineExceeded) })
	return alarmContext{inner, time.Duration(skipped.Load())}, func() {
		stop()
		cancel()
	}
}

// An alarmContext is a context that also expires if the program's clock is fast-forwarded past its deadline.
type alarmContext struct {
	context.Context
	ahead time.Duration // how far the program's clock was ahead of real time when the context was created
}

// Deadline implements context.Context.
func (c alarmContext) Deadline() (time.Time, bool) {
	at, ok := c.Context.Deadline()
	return at.Add(c.ahead), ok
}

// Err implements context.Context.
func (c alarmContext) Err() error {
	err := c.Context.Err()
	if err != nil && errors.Is(context.Cause(c.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return err
}

// Await fast-forwards time for a program that is about to block on the given channels. If one of the channels is a
// timeout from After or WithTimeout, simulated time advances until that timeout expires or isReady returns true.
// Otherwise, Await does nothing.
//
// Call Await only if the program has no other goroutines or timers.
func Await(channels []any, isReady func() bool) {
	due := alarmsWhere(func(a *alarm) bool {
		return slices.ContainsFunc(channels, func(c any) bool {
			v := reflect.ValueOf(c)
			return v.Kind() == reflect.Chan && v.Pointer() == a.channel
		})
	})
	if len(due) == 0 {
		return
	}
	env := Get()
	sims := env.idleSims()
	if len(sims) == 0 || env.realTime || isReady() {
		return
	}
	// The time left varies slightly with how fast the program has run. Round it up, so that the simulation is
	// repeatable.
	left := (due[0].deadline.Sub(Now()) + awaitGrain - 1).Truncate(awaitGrain)
	for step := 2 * shortSleep; left > 0; step *= 2 {
		step = min(step, left)
		// Advance the simulated clusters first, and then the program's clock. In the opposite order, the timeout could
		// fire ahead of a result that was due earlier.
		done := advanceSims(sims, step, isReady)
		if fastForward(step); done {
			return
		}
		left -= step
	}
}

const awaitGrain = 10 * time.Millisecond

// Package timelimit provides time limits that do not depend on the load of the machine.
//
// A limit is charged for the CPU time of the process, and for the time in which all of its goroutines sleep or are
// blocked. It is not charged while the process waits for a CPU or is suspended. A limit never expires before the same
// amount of wall-clock time has passed, so on an idle machine it behaves like an ordinary timeout.
//
// Load still counts in two cases: while a goroutine waits for a CPU inside a system call or C code, and under gVisor,
// which charges CPU time to threads that the host is not running.
package timelimit

import (
	"context"
	"fmt"
	"time"
)

// A limit is a context that expires when it has been charged for its duration.
type limit struct {
	context.Context // canceled by stop

	stop     context.CancelCauseFunc
	parent   context.Context
	start    reading
	duration time.Duration
}

type limitKey struct{}

func (l *limit) remaining() time.Duration { return l.duration - read().since(l.start) }

// Err implements context.Context.
func (l *limit) Err() error {
	err := l.Context.Err()
	if err != nil && context.Cause(l.Context) == context.DeadlineExceeded {
		return context.DeadlineExceeded
	}
	return err
}

// Value implements context.Context. It bypasses the embedded context, because derived contexts would otherwise attach
// themselves to it and report context.Canceled when the limit expires.
func (l *limit) Value(key any) any {
	if key == (limitKey{}) {
		return l
	}
	return l.parent.Value(key)
}

// WithTimeout is like context.WithTimeout, but counts only charged time. The context's Deadline method does not report
// the limit; use Remaining.
func WithTimeout(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if parent.Err() != nil || d <= 0 {
		return context.WithTimeout(parent, d)
	}
	l := &limit{parent: parent, start: read(), duration: d}
	l.Context, l.stop = context.WithCancelCause(parent)
	watch(l)
	// Each context derived directly from l needs a goroutine. With this wrapper, there is only one.
	ctx, cancel := context.WithCancel(l)
	return ctx, func() {
		cancel()
		l.stop(nil)
	}
}

// Remaining returns the time left until the nearest limit or deadline of ctx. It returns false if there is neither.
func Remaining(ctx context.Context) (left time.Duration, ok bool) {
	if end, has := ctx.Deadline(); has {
		left, ok = time.Until(end), true
	}
	for l, _ := ctx.Value(limitKey{}).(*limit); l != nil; l, _ = l.parent.Value(limitKey{}).(*limit) {
		if r := l.remaining(); !ok || r < left {
			left, ok = r, true
		}
	}
	return left, ok
}

// AfterFunc calls f in its own goroutine after d of charged time, unless stop is called first.
func AfterFunc(d time.Duration, f func()) (stop func()) {
	ctx, cancel := WithTimeout(context.Background(), d)
	detach := context.AfterFunc(ctx, f)
	return func() {
		detach()
		cancel()
	}
}

// Allowance is the wall-clock time beyond its limit for which a parent waits for a child process.
const Allowance = 2 * time.Minute

// Starved explains why a process was stopped after the wall-clock time elapsed, although its limit had not expired.
func Starved(elapsed time.Duration) string {
	return fmt.Sprintf("the program got too little CPU time to finish within %v; try again when the machine is less busy",
		elapsed.Round(time.Second))
}

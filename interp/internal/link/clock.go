package link

import (
	"context"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/host"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/lower"
)

// clock lets interpreted programs run on simulated time (see runenv.Sleep). If s is a function such as time.Sleep or
// time.Now, clock returns a replacement for it. Otherwise it returns nil.
func (l *linker) clock(s lower.Sym) any {
	switch s.Path + "." + s.Name {
	case "time.Sleep":
		canSkip := l.canSkipSleepFunc()
		return func(d time.Duration) { runenv.Sleep(d, canSkip()) }
	case "time.Now":
		return runenv.Now
	case "time.Since":
		return func(t time.Time) time.Duration { return runenv.Now().Sub(t) }
	case "time.Until":
		return func(t time.Time) time.Duration { return t.Sub(runenv.Now()) }
	case "time.After":
		return runenv.After
	case "context.WithTimeout":
		return runenv.WithTimeout
	case "context.WithDeadline":
		return func(parent context.Context, t time.Time) (context.Context, context.CancelFunc) {
			return runenv.WithTimeout(parent, t.Sub(runenv.Now()))
		}
	}
	return nil
}

// canSkipSleepFunc returns a function that reports whether a sleep can be skipped. Skipping is safe only if nothing
// else can happen during the sleep, so the program must have one goroutine and no timers.
func (l *linker) canSkipSleepFunc() func() bool {
	if slices.ContainsFunc(l.unit.Syms, needsRealTime) {
		return func() bool { return false }
	}
	return l.host.Alone
}

// needsRealTime reports whether s starts a real timer, as time.NewTicker does. The program's sleeps then cannot be
// skipped, because the timer might fire during a sleep.
func needsRealTime(s lower.Sym) bool {
	return s.Name == "AfterFunc" ||
		s.Path == "time" && slices.Contains([]string{"NewTimer", "NewTicker", "Tick"}, s.Name)
}

// blocking returns the hooks for channel operations: sel runs a select statement, and await runs before a receive.
// Where possible, both advance the clock instead of waiting for a timeout.
func (l *linker) blocking() (sel func(bool, string, ...any) (int, any, bool), await func(any)) {
	canSkip := l.canSkipSleepFunc()
	sel = func(hasDefault bool, kinds string, args ...any) (i int, v any, ok bool) {
		if i = -1; !hasDefault && canSkip() {
			runenv.Await(args, func() bool {
				i, v, ok = host.Select(true, kinds, args...)
				return i >= 0
			})
		}
		if i >= 0 {
			return i, v, ok
		}
		return host.Select(hasDefault, kinds, args...)
	}
	return sel, func(channel any) {
		if canSkip() {
			runenv.Await([]any{channel}, func() bool { return false })
		}
	}
}

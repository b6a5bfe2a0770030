package sched

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// This file keeps a module's Go function from waiting forever for the thread that runs it. Such a function can use a
// client that it has captured, with any context, so only the call stack shows where a call comes from.

// Origin is the kind of code that a goroutine is running.
type Origin int

// The origins.
const (
	Outside    Origin = iota // not the code of a module
	TaskThread               // a function that blocks its task thread until it returns
	AsyncCall                // the function of an Async
)

// origins has the functions that call a module's code, by name.
var origins = map[string]Origin{
	funcName((*task.Thread).Run): TaskThread, funcName((*task.Thread).Close): TaskThread, funcName(runAsync): AsyncCall,
}

func funcName(f any) string { return runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name() }

// Caller returns the origin of the calling goroutine. It takes microseconds, so call it only before blocking.
func Caller() Origin {
	return origins[innermost(func(function string) bool { return origins[function] != Outside })]
}

// innermost returns the name of the innermost function on the stack that matches, or "".
func innermost(matches func(function string) bool) string {
	pcs := make([]uintptr, 64)
	n := runtime.Callers(1, pcs)
	for n == len(pcs) {
		pcs = make([]uintptr, 4*n)
		n = runtime.Callers(1, pcs)
	}
	frames := runtime.CallersFrames(pcs[:n])
	for {
		frame, more := frames.Next()
		if matches(frame.Function) {
			return frame.Function
		} else if !more {
			return ""
		}
	}
}

// ErrBlocksThread ends a call that a task thread has waited for too long.
var ErrBlocksThread = errors.New("a Go function of a module called the cluster, and blocks its task thread while it " +
	"waits, so the call cannot finish if it needs that thread: use DepotAppend or Select in the dataflow, or call the " +
	"cluster from a function passed to Async")

// AwaitOnThread waits for done on behalf of a task thread, for a limited time.
func AwaitOnThread(ctx context.Context, done <-chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(stuck):
		return fmt.Errorf("no result after at least %v; the call may still take effect: %w", stuck, ErrBlocksThread)
	}
}

// stuckThread returns a channel that is closed when the watchdog next finds a blocked thread. Until then, a waiting
// call need not examine its stack.
func (r *Real) stuckThread() <-chan struct{} {
	for {
		if c := r.alarm.Load(); c != nil {
			return *c
		}
		r.alarm.CompareAndSwap(nil, new(make(chan struct{})))
	}
}

func (r *Real) raiseAlarm() {
	if c := r.alarm.Swap(nil); c != nil {
		close(*c)
	}
}

// lockForClient locks the simulation for a client's call. A turn holds the lock, so a call from within a turn panics
// instead, which fails the event.
func (s *Sim) lockForClient() {
	if s.mu.TryLock() {
		return
	}
	turn := funcName((*Sim).turn)
	if Caller() == TaskThread && innermost(func(function string) bool { return function == turn }) != "" {
		panic("a Go function in dataflow cannot call a simulated cluster, which runs one event at a time: use " +
			"DepotAppend or Select in the dataflow, or call the cluster from a function passed to Async")
	}
	s.mu.Lock()
}

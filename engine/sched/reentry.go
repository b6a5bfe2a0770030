package sched

import (
	"errors"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file ends a call from a module's Go function if the call certainly waits for the thread that runs the function.
// Any other call must keep waiting, because a failed event is retried, and would then repeat a call that took effect.
// The function can use a client that it has captured, with any context, so only its goroutine identifies it.

// ErrBlocksThread ends a call that waits for its own thread.
var ErrBlocksThread = errors.New("a Go function of a module made this call, and blocks a task thread that the call " +
	"needs; the call can still take effect after the function returns: use DepotAppend or Select in the dataflow, or " +
	"call the cluster from a function passed to Async")

// FromModule reports whether the calling goroutine runs the code of a module, in any cluster.
func FromModule() bool { return activeCalls((*task.Thread).Run, (*task.Thread).Close, runAsync) > 0 }

// FromThread is FromModule without the functions of Asyncs.
func FromThread() bool { return activeCalls((*task.Thread).Run, (*task.Thread).Close) > 0 }

// activeCalls counts the calls of the functions on this goroutine's stack. It takes microseconds, so call it only
// before blocking.
func activeCalls(functions ...any) (count int) {
	var names []string
	for _, f := range functions {
		names = append(names, runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name())
	}
	pcs := make([]uintptr, 64)
	n := runtime.Callers(1, pcs)
	for n == len(pcs) {
		pcs = make([]uintptr, 4*n)
		n = runtime.Callers(1, pcs)
	}
	frames := runtime.CallersFrames(pcs[:n])
	for {
		frame, more := frames.Next()
		if slices.Contains(names, frame.Function) {
			count++
		}
		if !more {
			return count
		}
	}
}

// goroutineID returns the number in the first line of a stack trace, such as "goroutine 7 [running]:".
func goroutineID() string {
	header := make([]byte, 64)
	return strings.Fields(string(header[:runtime.Stack(header, false)]))[1]
}

// RunsCaller implements Scheduler.
func (r *Real) RunsCaller() bool {
	_, ok := r.loops.Load(goroutineID())
	return ok
}

// callerBlocks reports whether the request that closes done must wait for the end of the calling goroutine's turn.
func (r *Real) callerBlocks(done <-chan struct{}) bool {
	loop, ok := r.loops.Load(goroutineID())
	if !ok {
		return false
	}
	own := loop.(*threadLoop)
	isRequest := func(m task.Message) bool {
		reply, ok := task.ReplyOf(m).(interface{ Done() <-chan struct{} })
		return ok && reply.Done() == done
	}
	// If the module is being updated or closed, the messages that remain are passed on only after every turn has ended.
	blocked, stopped := slices.ContainsFunc(own.turnMessages(), isRequest), false
	for _, w := range own.g.here {
		w.mu.Lock()
		if w == own || w.stopped {
			blocked = blocked || slices.ContainsFunc(w.in, isRequest)
		}
		stopped = stopped || w.stopped
		w.mu.Unlock()
	}
	door := &own.g.door
	door.mu.Lock()
	defer door.mu.Unlock()
	return blocked || stopped && slices.ContainsFunc(door.kept, isRequest)
}

// stuckThread returns a channel that is closed when the watchdog next finds a blocked thread. Until then, a waiting
// call need not identify its goroutine.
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

// busySims lists the simulations of this process that are in Sim.run. A simulation runs on the goroutines of its
// callers, and calling goroutineID for each turn would cost more than the turn.
var busySims struct {
	sync.Mutex
	list []*Sim
}

// run runs the events of a turn.
func (s *Sim) run(th *task.Thread, now int64, ms []task.Message) *storage.Batch {
	busySims.Lock()
	busySims.list = append(busySims.list, s)
	busySims.Unlock()
	defer func() {
		busySims.Lock()
		defer busySims.Unlock()
		busySims.list = slices.DeleteFunc(busySims.list, func(other *Sim) bool { return other == s })
	}()
	return th.Run(now, ms)
}

// RunsCaller implements Scheduler. A stack does not show which simulation a frame belongs to, so RunsCaller waits until
// s is between turns, or until every running turn waits for a busy simulation, which is a deadlock.
func (s *Sim) RunsCaller() bool {
	ownTurns := activeCalls((*Sim).run)
	if ownTurns == 0 {
		return false
	}
	busySims.Lock()
	defer busySims.Unlock()
	s.waitingTurns += ownTurns
	defer func() { s.waitingTurns -= ownTurns }()
	for slices.Contains(busySims.list, s) {
		waiting := 0
		for _, busy := range busySims.list {
			waiting += busy.waitingTurns
		}
		if waiting == len(busySims.list) {
			return true
		}
		busySims.Unlock()
		time.Sleep(time.Millisecond)
		busySims.Lock()
	}
	return false
}

// lockForClient locks the simulation for a client's call. A turn holds the lock, so a call from within a turn panics
// instead, which fails the event.
func (s *Sim) lockForClient() {
	if s.mu.TryLock() {
		return
	}
	if s.RunsCaller() {
		panic("a Go function in dataflow cannot call a simulated cluster, which runs one event at a time: use " +
			"DepotAppend or Select in the dataflow, or call the cluster from a function passed to Async")
	}
	s.mu.Lock()
}

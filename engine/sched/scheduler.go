package sched

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Scheduler decides when threads run their turns.
type Scheduler interface {
	// Start opens the local threads of a module and starts running them.
	Start(env *task.Env) (Pool, error)
	// Wait blocks until f has its answer or ctx is done.
	Wait(ctx context.Context, f *task.Future) (any, error)
	// NowMillis returns the wall-clock time that tasks see, in milliseconds since 1970.
	NowMillis() int64
	// RealTime reports whether threads run by themselves, in real time. In a simulation they run only while a caller
	// waits, so timeouts on the machine's clock do not apply.
	RealTime() bool
	// InjectedFault reports whether a fault of a Plan has occurred, which may explain a timeout.
	InjectedFault() bool
	// RunsCaller reports whether the calling goroutine is running a turn of one of this scheduler's threads.
	RunsCaller() bool
}

// Pool is the running threads of one module in this process.
type Pool interface {
	task.Sender
	// Stop ends the threads after their current turns, and waits for them. Callers that are waiting for an answer, and
	// later callers, receive the error why.
	Stop(why error) error
	// Retire gives in-flight work a limited time to finish, and then stops the threads. It returns the callers that are
	// still waiting. New messages are queued until Pass. If ctx is done first, the threads resume.
	Retire(ctx context.Context) (*task.Estate, error)
	// Leave is Retire for a process that is about to exit and be replaced. alone means that the module's other
	// processes keep running. After ErrEndless, the process must exit without calling Stop.
	Leave(ctx context.Context, alone bool) (*task.Estate, error)
	// Throttle keeps the threads from storing clients' appends and from beginning records, for the given time.
	Throttle(d time.Duration)
	// Pass calls to with the messages in e, then with those queued since Retire, and then with every later message. If
	// to returns an error, that error is the message's answer.
	Pass(e *task.Estate, to func(m task.Message) error)
	// Busy describes the threads whose current turn does not end within the given time.
	Busy(within time.Duration) []task.Busy
	// Stats returns the counters of the threads. It waits at most the given time for them.
	Stats(within time.Duration) []task.Stats
	// Inspector returns a Sender for read-only messages. In a simulation, such a message runs between two turns and does
	// not affect the run. A message that cannot run by the deadline gets no answer.
	Inspector(deadline time.Time) task.Sender
}

// Errors of a simulation in which a call cannot complete.
var (
	ErrStuck = errors.New("the cluster is idle, but the call has not completed: check whether the call depends on a " +
		"later step in your code")
	ErrHeld = errors.New("the call cannot complete while simulated time is stopped: call Advance on the SimTime before " +
		"waiting")
)

// OpenThread runs the recovery of a thread's data, and then opens the thread.
func OpenThread(env *task.Env, id int) (*task.Thread, error) {
	b, err := task.Recover(env, id)
	if err != nil {
		return nil, err
	}
	defer b.Close()
	if err := env.DB.Apply(b); err != nil {
		return nil, err
	}
	return task.NewThread(env, id)
}

// openThreads opens all local threads of a module, or none.
func openThreads(env *task.Env) ([]*task.Thread, error) {
	var out []*task.Thread
	var err error
	for i := 0; i < env.Program.Threads && err == nil; i++ {
		if !env.IsLocal(i) {
			continue
		}
		var th *task.Thread
		if th, err = OpenThread(env, i); err == nil {
			out = append(out, th)
		}
	}
	if err == nil && env.Opened != nil {
		err = env.Opened()
	}
	if err != nil {
		for _, th := range out {
			th.Discard()
		}
		return nil, err
	}
	env.Estate.Settle()
	env.Estate = nil
	return out, nil
}

// closeThread runs a thread's last turn.
func closeThread(env *task.Env, th *task.Thread) error {
	b := th.Close()
	defer b.Close()
	return env.DB.Apply(b)
}

// runAsync calls the function of an Async with a timeout.
func runAsync(ctx context.Context, a *task.Async) (any, error) {
	limit := time.Duration(a.TimeoutMillis) * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	v, err := a.Run(ctx)
	if ctx.Err() == context.DeadlineExceeded {
		err = fmt.Errorf("%w after %v (option %s)", task.ErrAsyncTimeout, limit, a.Option)
	}
	return v, err
}

package task

import (
	"context"
	"errors"
)

// Scheduler decides when the turns of threads run.
type Scheduler interface {
	// Start opens the threads of a module and lets them run.
	Start(env *Env) (Group, error)
	// Wait waits for an answer.
	Wait(ctx context.Context, f *Future) (any, error)
	// NowMillis is the time that tasks see, in milliseconds since 1970.
	NowMillis() int64
}

// Group is the running threads of one module.
type Group interface {
	// Send gives a client's message to its task.
	Send(m Message)
	// Stop ends the threads, after their running turns, and waits for them. Whoever still
	// waits for an answer, or asks later, gets why.
	Stop(why error) error
	// Retire ends the threads after what has begun, for a while, and answers nobody who is not
	// served: who still waits is in the Estate, and who asks meanwhile waits for Pass. When ctx ends
	// first everything goes on.
	Retire(ctx context.Context) (*Estate, error)
	// Leave is Retire for a process that ends then, and whose tasks another one takes over. alone says that the
	// module's other processes go on. With ErrEndless the process has to end at once, without Stop.
	Leave(ctx context.Context, alone bool) (*Estate, error)
	// Pass gives to what is in the Estate, and what came since Retire, in order, and from then on what
	// comes. An error of to is the answer.
	Pass(e *Estate, to func(m Message) error)
}

// Errors of a scheduler.
var (
	ErrClosed = errors.New("the cluster is closed")
	ErrStuck  = errors.New("the cluster is idle, but the call has not completed: check whether the call depends on a " +
		"later step in your code")
	ErrHeld = errors.New("the call cannot complete while simulated time is stopped: call Advance on the SimTime before " +
		"waiting")
)

// openThreads opens all threads of a module, or none.
func openThreads(env *Env) ([]*Thread, error) {
	var out []*Thread
	var err error
	for i := 0; i < env.Program.Threads && err == nil; i++ {
		if !env.IsLocal(i) {
			continue
		}
		var th *Thread
		if th, err = NewThread(env, i); err == nil {
			out = append(out, th)
		}
	}
	if err == nil && env.Opened != nil {
		err = env.Opened()
	}
	if err != nil {
		for _, th := range out {
			th.closeGlobals()
			th.batch.Close()
		}
		return nil, err
	}
	env.Estate.Settle()
	env.Estate = nil
	return out, nil
}

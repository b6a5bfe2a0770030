package task

import (
	"context"
	"errors"
	"sync/atomic"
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

// Future is an answer that is on its way.
type Future struct {
	done chan struct{}
	v    any
	err  error
	// gaveUp says that nobody waits any more.
	gaveUp atomic.Bool
}

// NewFuture returns a future without an answer.
func NewFuture() *Future { return &Future{done: make(chan struct{})} }

// Init makes a zero Future ready.
func (f *Future) Init() { f.done = make(chan struct{}) }

// Answer implements Reply.
func (f *Future) Answer(v any, err error) {
	f.v, f.err = v, err
	close(f.done)
}

// Done is closed when the answer is there.
func (f *Future) Done() <-chan struct{} { return f.done }

// Result returns the answer, when Done is closed.
func (f *Future) Result() (any, error) { return f.v, f.err }

// GiveUp says that nobody waits any more.
func (f *Future) GiveUp() { f.gaveUp.Store(true) }

// GivenUp reports whether who sent a message has given up.
func GivenUp(m Message) bool {
	f, ok := ReplyOf(m).(*Future)
	return ok && f.gaveUp.Load()
}

// ReplyOf returns who waits for the answer to a message, nil for nobody.
func ReplyOf(m Message) Reply {
	if a, ok := m.(asking); ok {
		return *a.reply()
	}
	return nil
}

// Heir finds what a program calls an object of the one before it.
type Heir struct {
	Depot  func(depot int) (int, error)
	PState func(pstate int) (int, error)
	Stream func(stream int) (int, error)
	Source func(stream, source int) (int, error)
	// Microbatch and Query are for topologies that are numbered among all.
	Microbatch, Query func(topology int) (int, error)
}

func (h Heir) depot(n *int) (err error)  { *n, err = h.Depot(*n); return err }
func (h Heir) pstate(n *int) (err error) { *n, err = h.PState(*n); return err }
func (h Heir) stream(n *int) (err error) { *n, err = h.Stream(*n); return err }

func (h Heir) microbatch(n *int) (err error) { *n, err = h.Microbatch(*n); return err }

// Readdress gives a message that was for the program before the numbers of the heir.
func Readdress(m Message, h Heir) error {
	if n, ok := m.(naming); ok {
		return n.rename(h)
	}
	return nil
}

// Refuse answers a message with an error instead of handling it.
func Refuse(m Message, why error) {
	if r := ReplyOf(m); r != nil {
		r.Answer(nil, why)
	}
}

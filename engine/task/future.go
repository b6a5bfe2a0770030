package task

import (
	"sync"
	"sync/atomic"
)

// Future is a Reply that a caller can wait for. The zero value has no answer yet.
type Future struct {
	v   any
	err error

	mu sync.Mutex
	// The done channel is closed when the answer arrives. It is created only if a caller has to wait.
	done chan struct{}
	// abandoned is set when the caller stops waiting.
	abandoned atomic.Bool
}

// closedChannel is shared by all answered Futures, so that they need not allocate a channel.
var closedChannel = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// NewFuture returns a future without an answer.
func NewFuture() *Future { return &Future{} }

// Answer implements Reply.
func (f *Future) Answer(v any, err error) {
	f.mu.Lock()
	f.v, f.err = v, err
	waiting := f.done
	f.done = closedChannel
	f.mu.Unlock()
	if waiting != nil {
		close(waiting)
	}
}

// Done returns a channel that is closed when the answer arrives.
func (f *Future) Done() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.done == nil {
		f.done = make(chan struct{})
	}
	return f.done
}

// Result returns the answer. Call it only after Done is closed.
func (f *Future) Result() (any, error) { return f.v, f.err }

// GiveUp records that the caller has stopped waiting.
func (f *Future) GiveUp() { f.abandoned.Store(true) }

// GivenUp reports whether GiveUp has been called.
func (f *Future) GivenUp() bool { return f.abandoned.Load() }

// Abandoned reports whether the sender of a request has stopped waiting for the reply r.
func Abandoned(r Reply) bool {
	f, ok := r.(interface{ GivenUp() bool })
	return ok && f.GivenUp()
}

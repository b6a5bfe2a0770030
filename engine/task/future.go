package task

import "sync/atomic"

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

// GivenUp reports whether GiveUp has been called.
func (f *Future) GivenUp() bool { return f.gaveUp.Load() }

// Abandoned reports whether the caller behind a Reply has stopped waiting.
func Abandoned(r Reply) bool {
	f, ok := r.(interface{ GivenUp() bool })
	return ok && f.GivenUp()
}

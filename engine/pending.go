package engine

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// This file ends a client's calls when their contexts end.

// ErrAbandoned is the answer to a request that was dropped from a queue.
var ErrAbandoned = errors.New("the caller stopped waiting before a worker became available")

// wait waits for the answer to a request. If ctx ends first, the request is neither sent nor retried afterwards.
func (c *Router) wait(ctx context.Context, f *task.Future) (any, error) {
	v, err := c.sched.Wait(ctx, f)
	if err != nil && ctx.Err() != nil {
		f.GiveUp()
	}
	return v, err
}

// Withdrawable is what the Reply of an append offers to a client that queues the append for another process.
type Withdrawable interface {
	// Queued reports that the append is in a queue, and that no attempt can have stored its record.
	Queued()
	// Dequeue is called before the append is sent. If it returns false, the append must be dropped.
	Dequeue() bool
}

// The states of a pendingAppend.
const (
	appendSent      = iota // the record may be stored
	appendQueued           // see Withdrawable.Queued
	appendWithdrawn        // the caller has been told that nothing was stored
)

// pendingAppend holds an append and its answer in one allocation.
type pendingAppend struct {
	task.Future
	c     *Router
	m     task.Append
	state atomic.Int32
	ctx   context.Context // that the append was started with; may be nil
}

// Wait implements Pending.
func (a *pendingAppend) Wait(ctx context.Context) (any, error) {
	v, err := a.c.sched.Wait(ctx, &a.Future)
	interrupted := err != nil && err == ctx.Err() && a.GivenUp()
	if !interrupted {
		return v, err
	}
	a.state.CompareAndSwap(appendQueued, appendWithdrawn)
	if a.state.Load() == appendWithdrawn {
		return nil, fmt.Errorf("%w: %w: %w", task.ErrNotStored, ErrAbandoned, err)
	}
	return nil, err // not wrapped, because programs compare it with ==
}

// GivenUp reports whether GiveUp has been called, or the append's context has ended.
func (a *pendingAppend) GivenUp() bool {
	return a.Future.GivenUp() || a.ctx != nil && a.ctx.Err() != nil
}

// Answer implements task.Reply. If the append was dropped because its context ended, the error matches the context's.
func (a *pendingAppend) Answer(v any, err error) {
	wasDropped := errors.Is(err, ErrAbandoned) || errors.Is(err, task.ErrUnanswered)
	if wasDropped && a.ctx != nil && a.ctx.Err() != nil {
		err = fmt.Errorf("%w: %w", err, a.ctx.Err())
	}
	a.Future.Answer(v, err)
}

// Queued implements Withdrawable.
func (a *pendingAppend) Queued() { a.state.CompareAndSwap(appendSent, appendQueued) }

// Dequeue implements Withdrawable.
func (a *pendingAppend) Dequeue() bool {
	a.state.CompareAndSwap(appendQueued, appendSent)
	return a.state.Load() == appendSent
}

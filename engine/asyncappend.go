package engine

import (
	"context"
	"fmt"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// AsyncReply is the Reply of an append whose caller may never wait. A client must keep such an append queued until it
// is sent, or until task.Abandoned reports that the caller knows of its failure.
type AsyncReply interface {
	Withdrawable
	// Overdue reports that a blocking call would have timed out by now. The append fails only if a Wait can return the
	// error. The function is called at once, or not at all.
	Overdue(timeoutError func() error)
	// Address returns the message for an append that was queued before the module's objects were known.
	Address(p *task.Program) (task.Message, error)
}

// AppendAsync is AppendContext for a caller that may never wait, and needs a scheduler that runs in real time. Once it
// has returned, the record is sent even if ctx ends, unless a Wait reports a failure.
//
// It blocks while the module's backlog is full. With NoAck, the result is nil unless there is an outcome to wait for.
// An error that is known at once is accompanied by a Pending, and Close reports the record unless Wait is called.
func (c *Router) AppendAsync(ctx context.Context, module, depot string, v any, level task.AckLevel) (Pending, error) {
	a := &asyncAppend{c: c, ctx: ctx, depot: depot, backlog: c.backlogs.of(module)}
	a.m = task.Append{Value: v, Level: level, Reply: a}
	if !a.backlog.begin(a) {
		a.finish(nil, fmt.Errorf("%w: %w", task.ErrNotStored, task.ErrClosed), true)
		return a, nil
	}
	defer a.backlog.unsent.Done()
	var m task.Message = &a.m
	var size int
	var err error
	r, unavailable := c.await(ctx, module)
	switch {
	case r == nil:
		err = unavailable
	case r.sender == nil:
		err = fmt.Errorf("%w: %w", task.ErrNotStored, unavailable)
	case unavailable == nil:
		m, size, err = c.address(r, module, depot, &a.m)
	case ctx.Err() == nil:
		a.overdue = fmt.Errorf("%w: %w", task.ErrNotStored, unavailable)
	}
	if err != nil {
		a.finish(nil, err, true)
		return a, err
	}
	if unavailable != nil { // Address checks the record later
		size = value.Size(v)
	}
	bytes := int64(size + AppendOverhead)
	if err := a.backlog.reserve(ctx, bytes, r.pool != nil); err != nil {
		a.finish(nil, fmt.Errorf("%w: %w", task.ErrNotStored, err), true)
		return a, nil
	}
	a.bytes = bytes
	r.sender.Send(m)
	if level == task.NoAck && unavailable == nil {
		return nil, nil
	}
	return a, nil
}

// RejectAsync accounts for an asynchronous append that has failed before it could be passed to AppendAsync. Close
// reports the record unless Wait is called.
func (c *Router) RejectAsync(module, depot string, err error) Pending {
	a := &asyncAppend{c: c, depot: depot, backlog: c.backlogs.of(module)}
	a.finish(nil, err, true)
	return a
}

// asyncAppend holds an asynchronous append and its answer in one allocation.
type asyncAppend struct {
	answer  task.Future
	c       *Router
	m       task.Append
	ctx     context.Context // that the append was started with
	depot   string
	backlog *backlog
	bytes   int64 // the append's share of the backlog

	mu         sync.Mutex
	overdue    error
	waiters    int32
	queued     bool // see Withdrawable.Queued
	finished   bool
	counted    bool // in backlog.appends, until it has finished
	unreported bool // counted in backlog.unreported
}

// finish sets the answer, unless there is one. lost says that the record may not be stored. The caller holds a.mu,
// or is the only user of a.
func (a *asyncAppend) finish(v any, err error, lost bool) {
	if a.finished {
		return
	}
	a.finished = true
	a.backlog.end(a, lost && a.waiters == 0)
	a.answer.Answer(v, err)
}

// Wait implements Pending. If ctx is the context of the append, the two calls act like one blocking call: the end of
// ctx withdraws a record that is still queued.
func (a *asyncAppend) Wait(ctx context.Context) (any, error) {
	a.mu.Lock()
	a.waiters++
	if a.overdue != nil {
		a.finish(nil, a.overdue, true)
	}
	a.mu.Unlock()
	_, err := a.c.sched.Wait(ctx, &a.answer)
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.finished && a.queued && ctx.Done() == a.ctx.Done() {
		a.finish(nil, fmt.Errorf("%w: %w: %w", task.ErrNotStored, ErrAbandoned, err), true)
	}
	a.waiters--
	if !a.finished {
		return nil, err // not wrapped, because programs compare it with ==
	}
	if a.unreported {
		a.backlog.reported(a)
	}
	return a.answer.Result()
}

// Answer implements task.Reply.
func (a *asyncAppend) Answer(v any, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	stored := err == nil
	if !stored {
		stored, _ = task.AppendOutcome(err)
	}
	a.finish(v, err, !stored)
}

// Done lets the scheduler find the request that a caller is waiting for.
func (a *asyncAppend) Done() <-chan struct{} { return a.answer.Done() }

// GiveUp implements Pending.
func (a *asyncAppend) GiveUp() { a.Answer(nil, ErrAbandoned) }

// GivenUp reports whether the append has ended, so that it must not be sent.
func (a *asyncAppend) GivenUp() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.finished
}

// Queued implements Withdrawable.
func (a *asyncAppend) Queued() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.queued = true
}

// Dequeue implements Withdrawable.
func (a *asyncAppend) Dequeue() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.queued, a.overdue = false, nil
	return !a.finished
}

// Overdue implements AsyncReply.
func (a *asyncAppend) Overdue(timeoutError func() error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.overdue == nil {
		a.overdue = timeoutError()
	}
	if a.waiters > 0 {
		a.finish(nil, a.overdue, true)
	}
}

// Address implements AsyncReply.
func (a *asyncAppend) Address(p *task.Program) (task.Message, error) {
	m, _, err := a.c.address(&running{prog: p}, a.backlog.module, a.depot, &a.m)
	return m, err
}

package engine

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// Watch implements Client.
func (c *Router) Watch(
	ctx context.Context, module, name string, p *path.Compiled, pkey *any, feed task.Reply,
) (Watching, error) {
	at, err := c.readable(ctx, module, name, p, pkey)
	if err == nil && at.byModule {
		err = c.locate(ctx, &at)
	}
	if err != nil {
		return nil, err
	}
	first := &firstAnswer{feed: feed, f: task.NewFuture(), remote: at.r.pool == nil}
	w := &watching{c, module, at.task, topology.Mix(c.random.Add(1)), first, at.r.sender}
	at.r.sender.Send(&task.Watch{Task: at.task, PState: at.pstate, Path: p, ID: w.id, Feed: first})
	if _, err := c.wait(ctx, first.f); err != nil {
		w.Close()
		return nil, fmt.Errorf("watch %s: %w", name, err)
	}
	if report := task.OnVisit.Load(); report != nil {
		(*report)(task.Visit{Program: at.r.prog, PState: at.pstate, Task: at.task, Path: p.Nav(), Proxy: true})
	}
	return w, nil
}

// locate asks the module for the task that has a key.
func (c *Router) locate(ctx context.Context, at *spot) error {
	f := task.NewFuture()
	at.r.sender.Send(&task.Locate{Task: at.routingTask(), PState: at.pstate, Key: at.key, Reply: f})
	v, err := c.wait(ctx, f)
	if err == nil {
		at.task = int(v.(int64))
	}
	return err
}

// RemoteFeed is what the Feed of a watch offers to a client that sends the watch to another process.
type RemoteFeed interface {
	// Established reports whether the watch has had its first answer, and has not been closed.
	Established() bool
	// SentOver is called whenever the watch is sent to a worker. connected reports whether that worker is reachable.
	SentOver(connected func() bool)
}

// firstAnswer also tells when the first answer has come, and keeps an error that is it.
type firstAnswer struct {
	feed task.Reply
	f    *task.Future
	came atomic.Bool

	remote bool // the module runs in other processes
	closed atomic.Bool
	// connected is nil unless the watch is in another process. awaited is set until that process has answered.
	connected atomic.Pointer[func() bool]
	awaited   atomic.Bool
}

// Done lets the scheduler find the request that a caller is waiting for.
func (a *firstAnswer) Done() <-chan struct{} { return a.f.Done() }

// Established implements RemoteFeed.
func (a *firstAnswer) Established() bool { return a.came.Load() && !a.closed.Load() }

// SentOver implements RemoteFeed.
func (a *firstAnswer) SentOver(connected func() bool) {
	a.awaited.Store(true)
	a.connected.Store(&connected)
}

// GivenUp reports whether the watch has been closed, so that it is not sent again.
func (a *firstAnswer) GivenUp() bool { return a.closed.Load() && a.remote }

// Answer implements task.Reply.
func (a *firstAnswer) Answer(v any, err error) {
	first := !a.came.Swap(true)
	if !first || err == nil {
		a.feed.Answer(v, err)
	}
	a.awaited.Store(false)
	if first {
		a.f.Answer(nil, err)
	}
}

type watching struct {
	c      *Router
	module string
	task   int
	id     uint64
	feed   *firstAnswer
	sender task.Sender // that took the watch
}

// Stale implements Watching.
func (w *watching) Stale() bool {
	connected := w.feed.connected.Load()
	return connected != nil && (!(*connected)() || w.feed.awaited.Load())
}

// Resync implements Watching.
func (w *watching) Resync() { w.send(&task.Unwatch{Task: w.task, ID: w.id, Resync: true}) }

// Close implements Watching.
func (w *watching) Close() {
	w.feed.closed.Store(true)
	w.send(&task.Unwatch{Task: w.task, ID: w.id})
}

// send goes to the module as it runs now: updates took the watch along.
func (w *watching) send(m task.Message) {
	if w.feed.remote { // a remote sender follows updates itself, and does not block during an outage
		w.sender.Send(m)
	} else if r, err := w.c.module(w.module); err == nil {
		r.sender.Send(m)
	}
}

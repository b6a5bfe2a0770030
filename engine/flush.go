package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file waits for the asynchronous appends when a client closes or updates a module, and reports those that may be
// lost.

const (
	// flushTimeout is how long a closing client waits for the next answer, and an update for the earlier appends.
	flushTimeout = 30 * time.Second
	// barrierRetryDelay is the pause before a failed barrier is repeated.
	barrierRetryDelay = 100 * time.Millisecond
	// barrierRounds is how often a barrier asks each task. See Router.barrier for the reason.
	barrierRounds = 3
)

// ErrUndelivered is returned by Close if records may be lost, and their callers have not been told.
var ErrUndelivered = errors.New("records may not have been stored")

// Shutdown closes a client: it waits for the asynchronous appends, and then calls stop. Other calls of Shutdown wait
// for the first. Each returns ErrUndelivered if records may be lost, and no Wait has reported that.
func (c *Router) Shutdown(stop func() error) (err error) {
	c.shutdown.Do(func() {
		_ = c.Flush() // the result is computed again, because more appends can be refused until stop returns
		err = stop()
	})
	return errors.Join(c.undelivered((*backlog).unconfirmed), err)
}

// Flush refuses further calls of AppendAsync, and waits until the earlier ones have arrived. It returns ErrUndelivered
// if a module stops answering, or if an append has failed and no Wait has reported it.
func (c *Router) Flush() error {
	c.backlogs.closing.Store(true)
	var flushing sync.WaitGroup
	for _, b := range c.backlogs.all() {
		flushing.Go(func() { c.flush(b) })
	}
	flushing.Wait()
	return c.undelivered((*backlog).unconfirmed)
}

// unconfirmed counts the appends that may not be stored, apart from those that a Wait has reported.
func (b *backlog) unconfirmed() int64 {
	if b.stored {
		return b.unreported
	}
	return b.unreported + b.appends
}

// undelivered returns ErrUndelivered for each backlog in which count finds appends. count runs with the backlog locked.
func (c *Router) undelivered(count func(*backlog) int64) error {
	var errs []error
	for _, b := range c.backlogs.all() {
		b.mu.Lock()
		n, example := count(b), b.example
		b.mu.Unlock()
		if n == 0 {
			continue
		}
		detail := ""
		if example != nil {
			<-example.answer.Done()
			_, cause := example.answer.Result()
			detail = fmt.Sprintf(". The error of one append to %s was: %v", example.depot, cause)
		}
		errs = append(errs, fmt.Errorf("%w: module %s has not confirmed %s; to learn the outcome of each, call Wait "+
			"(with NoAck, Wait cannot tell)%s", ErrUndelivered, b.module, plural.Count(int(n), "asynchronous append"),
			detail))
	}
	return errors.Join(errs...)
}

// flush waits until each append of b has an answer or is stored. It gives up if b has not shrunk for flushTimeout.
func (c *Router) flush(b *backlog) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.notify()
	if b.appends > 0 {
		go c.confirmStored(ctx, b)
	}
	for timedOut := false; b.appends > 0 && !b.stored && !timedOut; {
		changed := b.watch()
		b.mu.Unlock()
		select {
		case <-changed:
		case <-time.After(flushTimeout):
			timedOut = true
		}
		b.mu.Lock()
	}
}

// confirmStored sets b.stored once a barrier has succeeded. Waiting for the answers is not enough: with FullAck, a
// stored record is not answered while it waits for a slow or failing topology.
func (c *Router) confirmStored(ctx context.Context, b *backlog) {
	b.unsent.Wait()
	for !c.barrier(ctx, b.module) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(barrierRetryDelay):
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.stored = true
	b.notify()
}

// barrier reports whether every append that this client has sent to a module is stored or refused.
//
// A task answers a task.Info after the client's earlier appends, so the barrier asks every task three times. The first
// answers show that the task.Routes have run. A turn answers before it sends, so only the second answers show that the
// routed appends are on their way to their partitions. The third questions follow them there.
func (c *Router) barrier(ctx context.Context, module string) bool {
	r, err := c.await(ctx, module)
	if err != nil {
		return false
	}
	for range barrierRounds {
		if c.askPartitions(ctx, r) != nil {
			return false
		}
	}
	// After an update or a reconnection, the appends are routed again, and the answers prove nothing.
	if r.pool != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
	}
	now, err := c.await(ctx, module)
	return err == nil && now.sender == r.sender
}

// awaitAppends waits until the module r, which runs in this process, has handled this client's earlier appends. A busy
// thread would leave them to the next version, which may not accept them. It gives up after flushTimeout,
// because an update can end a deadlock. It returns only the error of ctx.
func (c *Router) awaitAppends(ctx context.Context, r *running) error {
	b := c.backlogs.of(r.prog.Name)
	b.mu.Lock()
	unanswered := b.appends
	b.mu.Unlock()
	if unanswered == 0 || !c.sched.RealTime() { // a request would change the schedule of a simulation
		return nil
	}
	rounds := 1
	if slices.ContainsFunc(r.prog.Depots, func(d task.Depot) bool { return d.Migration != nil }) {
		rounds = barrierRounds // its appends need a task.Route
	}
	asking, stop := context.WithTimeout(ctx, flushTimeout)
	defer stop()
	for range rounds {
		if c.askPartitions(asking, r) != nil {
			break
		}
	}
	return ctx.Err()
}

// askPartitions sends a request to each task that has a partition of a depot, and waits for the answers.
func (c *Router) askPartitions(ctx context.Context, r *running) error {
	depot, partitions := 0, 0
	for i, d := range r.prog.Depots {
		if n := r.prog.Partitions(d.Global); n > partitions && d.Mirror == nil && d.Every == 0 {
			depot, partitions = i, n
		}
	}
	answers := make([]task.Future, partitions)
	for i := range answers {
		r.sender.Send(&task.Info{Task: i, Depot: depot, Reply: &answers[i]})
	}
	for i := range answers {
		if _, err := c.wait(ctx, &answers[i]); err != nil {
			return err
		}
	}
	return nil
}

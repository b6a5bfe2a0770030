package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// microbatchAt returns the index of the named microbatch topology among all of the module's topologies. The stream
// topologies come first in this numbering.
func (r *running) microbatchAt(module, name string) (int, error) {
	var names []string
	for i, m := range r.prog.Microbatches {
		if m.Name == name {
			return len(r.prog.Streams) + i, nil
		}
		names = append(names, m.Name)
	}
	return 0, notFound(module, "microbatch topology", name, names)
}

// callMicrobatch sends a request to the named microbatch topology, and waits for the reply.
func (c *Router) callMicrobatch(
	ctx context.Context, module, name string, newRequest func(topology int, to task.Reply) task.Message,
) (any, error) {
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, err
	}
	i, err := r.microbatchAt(module, name)
	if err != nil {
		return nil, err
	}
	// Check ctx before sending, so that a call that was already cancelled cannot change the topology's state.
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	f := task.NewFuture()
	r.sender.Send(newRequest(i, f))
	return c.wait(ctx, f)
}

// maxWaitAttempts ends a wait whose requests are never answered.
const maxWaitAttempts = 100

// WaitForMicrobatch implements Client.
func (c *Router) WaitForMicrobatch(ctx context.Context, module, topology string, records int64) error {
	watching, stop := context.WithCancel(ctx)
	defer stop()
	isPaused := c.watchPause(watching, module, topology)
	var err error
	for range maxWaitAttempts {
		_, err = c.callMicrobatch(ctx, module, topology, func(i int, to task.Reply) task.Message {
			return &task.Processed{Topology: i, N: records, Reply: to}
		})
		// A crash of task 0 loses the request, but the microbatch is retried.
		if !errors.Is(err, task.ErrUnanswered) {
			break
		}
	}
	if err == nil {
		return nil
	}
	if !errors.As(err, new(*task.Failure)) && isPaused() {
		err = pausedError{module, topology, err}
	}
	return fmt.Errorf("wait for %s to process a total of %d records: %w", topology, records, err)
}

// pausedError reports that a wait failed because the topology is paused.
type pausedError struct {
	module, topology string
	error
}

func (e pausedError) Error() string {
	return fmt.Sprintf("the topology is paused: resume it with ResumeMicrobatch(ctx, %q, %q)", e.module, e.topology)
}

func (e pausedError) Unwrap() error { return e.error }

// watchPause returns a function that reports whether a microbatch topology is known to be paused. Nothing may be sent
// after ctx has ended, so watchPause polls until then.
func (c *Router) watchPause(ctx context.Context, module, topology string) (isPaused func() bool) {
	ask := func(ctx context.Context) bool {
		p, err := c.Leads(ctx, module, topology)
		return err == nil && p.Paused
	}
	if !c.sched.RealTime() { // polling would make a simulation depend on the machine's speed
		return func() bool {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
			defer cancel()
			return ask(ctx)
		}
	}
	var paused atomic.Bool
	go func() {
		for delay := 10 * time.Millisecond; ; delay = min(2*delay, time.Second) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(delay):
			}
			if answer := ask(ctx); ctx.Err() == nil {
				paused.Store(answer)
			}
		}
	}()
	return paused.Load
}

// Leads returns the progress of a microbatch topology as task 0 reports it. Task 0 coordinates every microbatch.
func (c *Router) Leads(ctx context.Context, module, topology string) (task.Progressed, error) {
	v, err := c.callMicrobatch(ctx, module, topology, func(i int, to task.Reply) task.Message {
		return &task.Progress{Topology: i, Reply: to}
	})
	p, _ := v.(task.Progressed)
	return p, err
}

// PauseMicrobatch implements Client.
func (c *Router) PauseMicrobatch(ctx context.Context, module, topology string, on bool) error {
	_, err := c.callMicrobatch(ctx, module, topology, func(i int, to task.Reply) task.Message {
		return &task.Pause{Topology: i, On: on, Reply: to}
	})
	return err
}

// Progress implements Client.
func (c *Router) Progress(ctx context.Context, module, topology string) ([]task.Progressed, error) {
	first, err := c.Leads(ctx, module, topology)
	if err != nil {
		return nil, err
	}
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, err
	}
	i, err := r.microbatchAt(module, topology)
	if err != nil {
		return nil, err
	}
	answers, errs := c.fanOut(ctx, r, r.prog.Tasks-1, func(t int, to task.Reply) task.Message {
		return &task.Progress{Task: t + 1, Topology: i, Over: first.Decided, Reply: to}
	})
	if err := cmp.Or(errs...); err != nil {
		return nil, err
	}
	out := []task.Progressed{first}
	for _, v := range answers {
		out = append(out, v.(task.Progressed))
	}
	return out, nil
}

package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// queryAt returns the index of a query topology among all of the module's topologies.
func (r *running) queryAt(module, name string) (int, error) {
	if i := r.prog.QueryNamed(name); i >= 0 {
		return i, nil
	}
	names := namesOf(r.prog.Queries, func(q task.Query) string { return q.Name })
	return 0, notFound(module, "query topology", name, names)
}

// queryGracePeriod is how long a client keeps waiting after a query's timeout. The delay gives the task thread time to
// send its own timeout error, which has more detail.
const queryGracePeriod = 50 * time.Millisecond

// Invoke implements Client. If the query starts with a partitioner that depends only on the arguments, Invoke evaluates
// the partitioner and sends the query directly to the target task.
func (c *Router) Invoke(ctx context.Context, module, query string, args []any) (any, error) {
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, err
	}
	i, err := r.queryAt(module, query)
	if err != nil {
		return nil, err
	}
	for _, a := range args {
		if err := value.CheckSent(a); err != nil {
			return nil, fmt.Errorf("argument of query %s: %w", query, err)
		}
	}
	to, err := r.prog.QueryTask(i, args, c.intN)
	if err != nil {
		return nil, err
	}
	f := task.NewFuture()
	ask := &task.Ask{Task: to, Topology: i, From: task.AskFrom, Args: args, Reply: f}
	if r.prog.QueryRouted(i) {
		r.sender.Send(&task.Route{Task: to, Message: ask})
	} else {
		r.sender.Send(ask)
	}
	waitCtx := ctx
	// If the module runs in this process (r.env != nil), enforce the timeout here. Otherwise, the module's worker
	// enforces it.
	if c.sched.RealTime() && r.env != nil {
		var cancel context.CancelFunc
		waitCtx, cancel = context.WithTimeout(ctx, r.prog.QueryLimit(i)+queryGracePeriod)
		defer cancel()
	}
	v, err := c.wait(waitCtx, f)
	if err != nil && ctx.Err() == nil && waitCtx.Err() != nil {
		return nil, r.prog.QueryBusy(i)
	}
	if err != nil {
		return nil, queryError(err)
	}
	return v.(task.Answered).V, nil
}

// queryError makes err match task.ErrUnanswered if the query failed because one of its tasks crashed. Other errors are
// returned unchanged.
func queryError(err error) error {
	var f *task.Failure
	if errors.As(err, &f) && (f.Cause == task.CauseDied || f.Cause == task.CauseUnanswered) {
		return interruptedQuery{err}
	}
	return err
}

type interruptedQuery struct{ error }

func (e interruptedQuery) Unwrap() []error { return []error{e.error, task.ErrUnanswered} }

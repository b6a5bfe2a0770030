package engine

import (
	"cmp"
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// fanOut sends n requests to a module's tasks, and returns each request's reply and error, in request order. There may
// be thousands of requests, so all are sent before any reply is awaited. A request that is unanswered when ctx ends
// gets the context's error.
func (c *Router) fanOut(
	ctx context.Context, r *running, n int, newRequest func(i int, to task.Reply) task.Message,
) ([]any, []error) {
	fs := make([]*task.Future, n)
	for i := range fs {
		fs[i] = task.NewFuture()
		r.sender.Send(newRequest(i, fs[i]))
	}
	answers, errs := make([]any, n), make([]error, n)
	for i, f := range fs {
		answers[i], errs[i] = c.wait(ctx, f)
	}
	return answers, errs
}

// upTo returns the task IDs 0 to n-1.
func upTo(n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = i
	}
	return out
}

// Partition holds the offsets of a depot partition, or the error from reading them.
type Partition struct {
	task.Offsets
	Err error
}

// Partitions returns the offsets of each partition of a depot. If ctx ends before a partition's task replies, that
// partition's Err is the context's error.
func (c *Router) Partitions(ctx context.Context, module, name string) ([]Partition, error) {
	r, i, err := c.depotPartition(ctx, module, name, 0)
	if err != nil {
		return nil, err
	}
	n := r.prog.Partitions(r.prog.Depots[i].Global)
	answers, errs := c.fanOut(ctx, r, n, func(t int, to task.Reply) task.Message {
		return &task.Info{Task: t, Depot: i, Reply: to, Overtakes: true}
	})
	out := make([]Partition, n)
	for t := range out {
		out[t].Offsets, _ = answers[t].(task.Offsets)
		out[t].Err = errs[t]
	}
	return out, nil
}

// offsetsOf returns the offsets of all partitions of a depot, and the first error, if any.
func (c *Router) offsetsOf(ctx context.Context, module, name string) ([]task.Offsets, error) {
	ps, err := c.Partitions(ctx, module, name)
	var out []task.Offsets
	for _, p := range ps {
		out, err = append(out, p.Offsets), cmp.Or(err, p.Err)
	}
	return out, err
}

package engine

import (
	"context"
	"iter"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// DepotPage returns the first page of records in the offset range [from, to) of a depot partition, and the offset of
// the next page. A page is limited both in records and in bytes, but always covers at least one offset.
func (c *Router) DepotPage(
	ctx context.Context, module, name string, partition int, from, to int64,
) (task.Followed, error) {
	r, i, err := c.depotPartition(ctx, module, name, partition)
	if err != nil {
		return task.Followed{}, err
	}
	f := task.NewFuture()
	m := &task.ExportDepot{Task: partition, Depot: i, From: from, To: to, Reply: f}
	return exportPage[task.Followed](ctx, c, r, m, f)
}

// PStatePages returns the entries of a PState partition one page at a time, from one snapshot. A page is limited both
// in entries and in bytes. The sequence ends after an error.
func (c *Router) PStatePages(ctx context.Context, module, name string, partition int) iter.Seq2[[]pstate.Entry, error] {
	return func(yield func([]pstate.Entry, error) bool) {
		id := topology.Mix(c.random.Add(1))
		var after []any
		for {
			page, err := c.pstatePage(ctx, module, name, &task.ExportPState{Task: partition, ID: id, After: after})
			if !yield(page.Entries, err) || err != nil || !page.More {
				return
			}
			after = page.Entries[len(page.Entries)-1].Path
		}
	}
}

func (c *Router) pstatePage(ctx context.Context, module, name string, m *task.ExportPState) (task.EntryPage, error) {
	r, i, err := c.pstatePartition(ctx, module, name, m.Task)
	if err != nil {
		return task.EntryPage{}, err
	}
	f := task.NewFuture()
	m.PState, m.Reply = i, f
	return exportPage[task.EntryPage](ctx, c, r, m, f)
}

func exportPage[P any](ctx context.Context, c *Router, r *running, m task.Message, f *task.Future) (page P, err error) {
	r.sender.Send(m)
	v, err := c.wait(ctx, f)
	if err != nil {
		return page, err
	}
	return v.(P), nil
}

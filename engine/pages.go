package engine

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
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

// PStatePage reads the entries of a PState partition one page at a time. For the first page, leave lastPath empty. For
// the next page, pass the path of the last entry received. A page is limited both in entries and in bytes.
func (c *Router) PStatePage(
	ctx context.Context, module, name string, partition int, lastPath []any,
) (task.EntryPage, error) {
	r, i, err := c.pstatePartition(ctx, module, name, partition)
	if err != nil {
		return task.EntryPage{}, err
	}
	f := task.NewFuture()
	m := &task.ExportPState{Task: partition, PState: i, After: lastPath, Reply: f}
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

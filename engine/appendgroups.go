package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// AppendGroups appends records with one message for each partition, and waits until all are answered or ctx ends. It
// returns a Pending for each record, and the first error of a group that may not have been stored or processed.
//
// The records of a refused group are sent again singly. The call waits so that this happens before any later record is
// sent.
//
// The Pending is nil for a record that the caller must still append with AppendContext. That applies to all records if
// the depot takes no groups, and otherwise to the unsent ones from the first that could not be sent.
func (c *Router) AppendGroups(
	ctx context.Context, module, name string, records []any, level task.AckLevel,
) (pending []Pending, failure error) {
	pending = make([]Pending, len(records))
	r, err := c.await(ctx, module)
	if err != nil {
		return pending, err
	}
	if !r.prog.TakesGroups(name) || level == task.NoAck {
		return pending, nil
	}
	groups := make([]*pendingAppend, r.prog.Tasks)
	var one task.Append
	for i, v := range records {
		one.Value = v
		if _, _, err := c.address(r, module, name, &one); err != nil {
			break
		}
		g := groups[one.Task]
		if g == nil {
			g = &pendingAppend{c: c, ctx: ctx}
			g.m = task.Append{Task: one.Task, Depot: one.Depot, Level: level, Reply: g}
			groups[one.Task] = g
		}
		g.m.Group, pending[i] = append(g.m.Group, v), g
	}
	groups = slices.DeleteFunc(groups, func(g *pendingAppend) bool { return g == nil })
	for _, g := range groups {
		r.sender.Send(&g.m)
	}
	refused := map[Pending]bool{}
	for _, g := range groups {
		if _, err := g.Wait(ctx); errors.Is(err, task.ErrUngrouped) {
			refused[g] = true
		} else if !errors.Is(err, task.ErrAcksLost) { // the group is stored, and an update has added a topology since
			failure = cmp.Or(failure, err)
		}
	}
	stop := failure
	for i, g := range pending {
		if !refused[g] {
			continue
		}
		pending[i] = nil
		if stop == nil {
			// A random partition is kept, because any other may already have later records of this call.
			pending[i], stop = c.appendTo(ctx, module, name, records[i], level, g.(*pendingAppend).m.Task)
		}
	}
	return pending, failure
}

package engine

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Preview returns up to limit elements from the start of a PState partition. Each element is truncated to about
// maxBytes of printed text. The cost does not depend on the partition's size.
func (c *Router) Preview(
	ctx context.Context, module, name string, partition, limit, maxBytes int,
) (pstate.Preview, error) {
	r, i, err := c.pstatePartition(ctx, module, name, partition)
	if err != nil {
		return pstate.Preview{}, err
	}
	f := task.NewFuture()
	r.sender.Send(&task.Preview{Task: partition, PState: i, Most: limit, Room: maxBytes, Reply: f})
	v, err := c.wait(ctx, f)
	if err != nil {
		return pstate.Preview{}, fmt.Errorf("inspect %s: %w", name, err)
	}
	return v.(pstate.Preview), nil
}

// pstatePartition looks up the named module and PState. It returns the running module and the PState's index. It fails
// if the PState is private or the partition does not exist.
func (c *Router) pstatePartition(ctx context.Context, module, name string, partition int) (*running, int, error) {
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, 0, err
	}
	i, err := r.pstateAt(module, name)
	if err != nil {
		return nil, 0, err
	}
	s := r.prog.PStates[i]
	if s.Private {
		return nil, 0, privateError(name)
	}
	if n := r.prog.Partitions(s.Global); partition < 0 || partition >= n {
		return nil, 0, fmt.Errorf("%s has no partition %[3]d: its partitions are 0 to %[2]d "+
			"(%[4]w)", name, n-1, partition, ErrObjectNotFound)
	}
	return r, i, nil
}

func privateError(name string) error {
	return fmt.Errorf("select from %s: %w: only topologies in its module can read it", name, ErrPrivate)
}

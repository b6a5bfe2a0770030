package engine

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Describe returns the catalog of a running module.
func (c *Router) Describe(module string) (*task.Program, error) {
	r, err := c.module(module)
	if err != nil {
		return nil, err
	}
	return r.prog, nil
}

// TaskOfSelect returns the task that Select would read, without sending a request.
func (c *Cluster) TaskOfSelect(module, pstate string, p *path.Compiled, pkey *any) (int, error) {
	at, err := c.readable(context.Background(), module, pstate, p, pkey)
	return at.task, err
}

// TaskOfKey returns the task on which a Select looks for a key. It asks the module if the PState has a key partitioner.
func (c *Router) TaskOfKey(ctx context.Context, module, pstate string, key any) (int, error) {
	p, err := path.Compile(nil)
	if err != nil {
		return 0, err
	}
	at, err := c.readable(ctx, module, pstate, p, &key)
	if err == nil && at.byModule {
		err = c.locate(ctx, &at)
	}
	return at.task, err
}

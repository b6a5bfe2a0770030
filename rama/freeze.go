package rama

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// This file refuses changes to real data while a prompt has no valid target. See runenv.FreezeRealData.

// changeable returns an error if a call must not change the cluster.
func (c *Cluster) changeable() error {
	if c.err != nil || !c.realData {
		return c.err
	}
	return runenv.Frozen()
}

// forAppends returns the cluster of a Depot. Outside a prompt, that is c itself.
func (c *Cluster) forAppends() *Cluster {
	if c == nil || !c.realData || !runenv.CanFreeze() {
		return c
	}
	guarded := *c
	guarded.c = freezableClient{c.c}
	if router, ok := c.c.(asyncAppender); ok {
		guarded.c = freezableRouter{freezableClient{c.c}, router}
	}
	return &guarded
}

type freezableClient struct{ engine.Client }

func (c freezableClient) AppendContext(
	ctx context.Context, module, depot string, v any, level task.AckLevel,
) (engine.Pending, error) {
	if err := runenv.Frozen(); err != nil {
		return nil, err
	}
	return c.Client.AppendContext(ctx, module, depot, v, level)
}

type freezableRouter struct {
	freezableClient
	asyncAppender
}

func (c freezableRouter) AppendAsync(
	ctx context.Context, module, depot string, v any, level task.AckLevel,
) (engine.Pending, error) {
	if err := runenv.Frozen(); err != nil {
		return nil, err
	}
	return c.asyncAppender.AppendAsync(ctx, module, depot, v, level)
}

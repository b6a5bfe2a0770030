package clustertest

import (
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

// SetOption implements engine.Client. The module's launch options replace those that the conductors store.
func (c *Cluster) SetOption(ctx context.Context, module, target, name string, v any) error {
	o := engine.Option{Target: target, Name: name, Value: v}
	if err := c.CheckOption(ctx, module, o); err != nil {
		return err
	}
	c.mu.Lock()
	r := c.running[module]
	if r == nil {
		c.mu.Unlock()
		return c.Find(module)
	}
	c.incarnation++
	version, stored := c.incarnation, append(slices.Clone(r.l.Options), o)
	r.l.Options = stored
	c.mu.Unlock()
	return c.Configure(ctx, module, version, stored)
}

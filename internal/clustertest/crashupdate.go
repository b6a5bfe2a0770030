package clustertest

import (
	"context"
	"errors"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// CrashAndUpdate is like Update, but the old workers crash instead of handing over. It calls whileCutOff when they no
// longer receive requests, and before clients can know that.
func (c *Cluster) CrashAndUpdate(ctx context.Context, m *engine.Module, whileCutOff func()) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.running[m.Name]
	l := r.l
	var err error
	if l.After, err = r.servingWorkers()[0].ModuleMetadata(ctx); err != nil {
		return err
	}
	if _, err := c.Check(m, l); err != nil {
		return err
	}
	for _, replica := range r.replicas {
		replica.Isolate(true)
	}
	for _, at := range c.Addresses(m.Name)[:len(r.workers)] {
		c.Net.Listen(at, nil)
		c.Net.Break(at)
	}
	whileCutOff()
	err = r.close()
	for i := range r.workers {
		c.places.move(m.Name, i, client.Worker{})
	}
	return errors.Join(err, c.start(ctx, m, l))
}

package clustertest

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// Workers returns the part of the client that locates and dials workers.
func (c *Cluster) Workers() *client.Cluster { return c.modules }

// Backup backs up a module's data. The backup does not include the module's source.
func (c *Cluster) Backup(ctx context.Context, module string, d *backup.Dir) (*backup.Summary, error) {
	c.mu.Lock()
	r := c.running[module]
	c.mu.Unlock()
	metadata, err := c.modules.ModuleMetadata(ctx, module)
	if err != nil {
		return nil, err
	}
	return backup.Take(ctx, c.modules, d, &backup.Manifest{
		Module: module, Instance: r.instance, Metadata: metadata,
		Tasks: r.l.Tasks, Threads: r.l.Threads, Workers: r.l.Workers, Replication: max(c.Replication, 1),
	})
}

// Restore launches a module from the latest backup, which it does not verify first. The cluster must not be replicated.
func (c *Cluster) Restore(ctx context.Context, m *engine.Module, d *backup.Dir, threads int) error {
	b, err := d.Manifest("")
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.incarnation = max(c.incarnation, b.Instance)
	place := &client.Place{Instance: c.incarnation + 1, Workers: make([]client.Worker, min(c.workers, threads))}
	errs := make([]error, len(place.Workers))
	var restoring sync.WaitGroup
	for i := range place.Workers {
		address := fmt.Sprint("restore ", m.Name, " ", i)
		place.Workers[i].Address = address
		server := &link.Switch{Guest: client.WorkerID(place.Instance, i)}
		c.Net.Listen(address, server)
		restoring.Go(func() {
			errs[i] = worker.Restore(ctx, worker.Config{
				Instance: place.Instance, Worker: i, Incarnation: 1, Expose: server.SetGuest,
				Dir: c.workerDir(m.Name, i),
			}, func() {})
		})
	}
	err = backup.Send(ctx, c.modules, d, b, place, threads)
	restoring.Wait()
	if err = errors.Join(err, errors.Join(errs...)); err != nil {
		return err
	}
	return c.start(ctx, m, engine.Launch{Tasks: b.Tasks, Threads: threads, After: b.Metadata})
}

package clustertest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
)

// Scale changes the number of threads of an unreplicated module, and with it the number of workers. The new workers
// copy the data while the old ones serve.
func (c *Cluster) Scale(ctx context.Context, module string, threads int) (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.running[module]
	l := r.l
	l.Threads, l.Workers, l.Delete = threads, min(c.workers, threads), nil
	if l.After, err = c.modules.ModuleMetadata(ctx, module); err != nil {
		return err
	}
	c.incarnation++
	dir, copies := filepath.Join(c.dir, module), filepath.Join(c.dir, module+" copy")
	before := worker.Before{Instance: r.instance, Threads: r.l.Threads, Workers: r.l.Workers}
	errs := make([]error, l.Workers+len(r.workers))
	var caughtUp, done sync.WaitGroup
	for i := range l.Workers {
		cfg := worker.Config{
			Instance: c.incarnation, Worker: i, Workers: l.Workers, Incarnation: 1, Where: &c.places, Dial: c.Net.Dial,
			Dir: filepath.Join(copies, fmt.Sprint(i)), Report: func(error) {},
		}
		caughtUp.Add(1)
		ready := sync.OnceFunc(caughtUp.Done)
		done.Go(func() {
			defer ready()
			errs[i] = worker.Fetch(ctx, cfg, module, l.Tasks, threads, before, ready)
		})
	}
	caughtUp.Wait()
	for i, w := range r.workers {
		done.Go(func() { errs[l.Workers+i] = w.Leave(ctx, false) })
	}
	done.Wait()
	if err := errors.Join(errors.Join(errs...), os.RemoveAll(dir), os.Rename(copies, dir)); err != nil {
		return err
	}
	return c.start(ctx, r.m, l)
}

// RestartAll shuts down all workers and replicas of some modules, as the nodes of a stopping cluster do, and then
// starts them again. Each module begins to shut down later than the previous one, by skew.
func (c *Cluster) RestartAll(ctx context.Context, skew time.Duration, modules ...string) (err error) {
	results, n := make(chan error), 0
	for _, module := range modules {
		for _, w := range c.running[module].workers {
			n++
			go func() { results <- leave(ctx, w, true) }()
		}
		for _, r := range c.running[module].replicas {
			n++
			go func() { results <- r.Leave(ctx, true) }()
		}
		time.Sleep(skew)
	}
	for range n {
		err = errors.Join(err, <-results)
	}
	for _, module := range modules {
		for i := range c.running[module].workers {
			c.places.move(module, i, client.Worker{})
		}
		for i := range c.running[module].workers {
			err = errors.Join(err, c.Revive(ctx, module, i))
		}
		for _, r := range c.running[module].replicas {
			err = errors.Join(err, r.Start(ctx))
		}
	}
	return err
}

// Isolate makes the workers of an unreplicated module unreachable, until reconnect is called.
func (c *Cluster) Isolate(module string) (reconnect func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	addresses, workers := c.Addresses(module), c.running[module].workers
	for _, at := range addresses {
		c.Net.Listen(at, nil)
		c.Net.Break(at)
	}
	return func() {
		for i, at := range addresses {
			c.Net.Listen(at, workers[i].Host())
		}
	}
}

// Forget destroys a module whose workers have stopped.
func (c *Cluster) Forget(module string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.running, module)
	c.places.set(module, nil)
}

// Reports returns the telemetry of a module's running workers.
func (c *Cluster) Reports(module string) (reports []telemetry.Worker) {
	c.mu.Lock()
	workers := c.running[module].servingWorkers()
	c.mu.Unlock()
	for _, w := range workers {
		reports = append(reports, w.Telemetry())
	}
	return reports
}

// DroppedAppends returns the number of dropped appends that the first worker of a module reports in its telemetry.
func (c *Cluster) DroppedAppends(module string) int64 { return c.Reports(module)[0].DroppedAppends }

// WhileStopped kills all workers of an unreplicated module, calls f with the directory that holds their data, and
// starts the workers again.
func (c *Cluster) WhileStopped(ctx context.Context, module string, f func(dir string) error) (err error) {
	workers := len(c.Addresses(module))
	for i := range workers {
		err = errors.Join(err, c.Kill(module, i))
	}
	if err == nil {
		err = f(filepath.Join(c.dir, module))
	}
	for i := 0; i < workers && err == nil; i++ {
		err = c.Revive(ctx, module, i)
	}
	return err
}

// Rebuild destroys all replicas of r's worker except r, and rebuilds the group from r's data, as "ramaworkshop rebuild"
// does. The module must have one worker.
func (r *Replica) Rebuild(ctx context.Context) error {
	c, m := r.c, r.module
	c.mu.Lock()
	defer c.mu.Unlock()
	last := meta.Generation(r.group(false).Replicas)
	if err := m.close(); err != nil {
		return err
	}
	m.replicas = []*Replica{c.newReplica(m, 0, r.ID)}
	for len(m.replicas) < c.Replication {
		last++
		m.replicas = append(m.replicas, c.newReplica(m, 0, last))
	}
	// The term must exceed all that the lost replicas have used.
	m.replicas[0].reset = meta.Reset{Generation: last, Term: 100 * last}
	return c.startGroups(ctx, m)
}

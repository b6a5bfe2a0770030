package deploy

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Scale changes a module's numbers of threads, workers and replicas, and waits for the result. A count of 0 keeps the
// current value.
func (c *Cluster) Scale(ctx context.Context, module string, l Launched) (*meta.Module, error) {
	return c.scale(ctx, module, l, "")
}

// scale implements Scale. If excludedNode is not empty, that node gets no workers.
func (c *Cluster) scale(ctx context.Context, module string, l Launched, excludedNode string) (*meta.Module, error) {
	m, err := c.awaitAllWorkers(ctx, module)
	if err != nil {
		return nil, err
	}
	scale := &meta.Scale{Module: module, Threads: l.Threads, Workers: l.Workers, Replication: l.Replication}
	// Fetch the module's metadata for the new workers. A module that is not serving cannot be scaled, so it needs no
	// metadata.
	if instance := m.Now(); instance != nil && m.State == meta.Running && instance.Serves() {
		var args meta.Args
		if err := json.Unmarshal(instance.Args, &args); err != nil {
			return nil, fmt.Errorf("cannot decode the deployment arguments of %s: %w", module, err)
		}
		args.Delete, args.Pending, args.RecheckFeeds = nil, nil, false
		fetchCtx, cancel := context.WithTimeout(ctx, restartTimeout)
		args.After, err = c.ModuleMetadata(fetchCtx, module)
		cancel()
		if err == nil {
			scale.Args, err = json.Marshal(args)
		} else if m, err = c.awaitAllWorkers(ctx, module); err == nil && m.Now() != nil && m.Now().Serves() {
			err = fmt.Errorf("scale %s: the module's workers are not responding; retry the command", module)
		} // if the workers have stopped meanwhile, let the conductors reject the command
		if err != nil {
			return nil, err
		}
	}
	if scale.Nodes, err = c.Node().Supervisors(ctx); err != nil {
		return nil, err
	}
	scale.Nodes = slices.DeleteFunc(scale.Nodes, func(n string) bool { return n == excludedNode })
	if instance := m.Now(); instance != nil && cmp.Or(l.Replication, instance.Replication) > 1 {
		return c.submitAndWait(ctx, module, &meta.ScaleReplicated{Scale: *scale})
	}
	return c.submitAndWait(ctx, module, scale)
}

// restartTimeout is how long to wait for a module's workers to finish restarting, for example after a failed Scale.
const restartTimeout = 10 * time.Second

// awaitAllWorkers waits until all workers of a module are running and returns the module. On timeout, it returns the
// module in its current state.
func (c *Cluster) awaitAllWorkers(ctx context.Context, module string) (*meta.Module, error) {
	waitCtx, cancel := context.WithTimeout(ctx, restartTimeout)
	defer cancel()
	q := api.StateQuery{Fresh: true}
	for {
		seen, err := c.Node().State(ctx, q)
		if err != nil {
			return nil, err
		}
		m, err := seen.State.Module(module)
		instance := (*meta.Instance)(nil)
		if err == nil {
			instance = m.Now()
		}
		mayStart := instance != nil && m.State == meta.Running && !instance.Binary.OtherProtocol()
		if !mayStart || instance.Serves() || waitCtx.Err() != nil {
			return m, err
		}
		_, err = c.Node().Newer(waitCtx, api.StateQuery{After: seen.State.Version})
		if err != nil && ctx.Err() != nil {
			return nil, err
		}
	}
}

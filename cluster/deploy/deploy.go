package deploy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Cluster is a connection to the cluster to which modules are deployed.
type Cluster struct {
	*client.Opened
	// Stdout receives the output that a module's code prints while it is checked.
	Stdout io.Writer
	// Seen, if set, is called whenever the module changes while an operation is in progress.
	Seen func(m *meta.Module)
}

// The Launched type holds the requested parallelism and replication factor of a module.
type Launched struct {
	Tasks, Threads, Workers, Replication int
}

// Launch is LaunchCode for an interpreted module without settings. name is the package variable that holds the
// module.
func (c *Cluster) Launch(ctx context.Context, s *bundle.Source, name string, l Launched) (*meta.Module, error) {
	return c.LaunchCode(ctx, &Code{Source: s, Variable: name}, l)
}

// LaunchCode checks a module, ships its code, and waits until it runs.
func (c *Cluster) LaunchCode(ctx context.Context, code *Code, l Launched) (*meta.Module, error) {
	settings, err := code.Settings.apply(nil)
	if err != nil {
		return nil, err
	}
	m, err := c.check(ctx, code, func(string) (*inspect.Check, error) {
		return &inspect.Check{Settings: settings, Tasks: l.Tasks, Threads: l.Threads, Workers: l.Workers}, nil
	})
	if err != nil {
		return nil, err
	}
	nodes, err := m.nodes(ctx, c)
	if err != nil {
		return nil, err
	}
	args, err := json.Marshal(meta.Args{Module: code.Variable})
	if err != nil {
		return nil, err
	}
	launch := meta.Launch{
		Module: m.name, Source: m.source, Tasks: l.Tasks, Threads: l.Threads, Workers: l.Workers, Replication: l.Replication,
		Args: args, Needs: m.Needs, Nodes: nodes, Deployment: meta.Deployment{Binary: m.binary, Settings: settings},
	}
	if l.Replication > 1 {
		return c.do(ctx, m.name, &meta.LaunchReplicated{Launch: launch})
	}
	return c.do(ctx, m.name, &launch)
}

// Update checks that code is compatible with the running module of the same name, and replaces that module. del lists
// the depots and PStates to delete. Update also returns the topologies and sources that were removed or added.
func (c *Cluster) Update(ctx context.Context, code *Code, del []string) (*meta.Module, []Reading, error) {
	var state *meta.State
	var check *inspect.Check
	m, err := c.check(ctx, code, func(module string) (_ *inspect.Check, err error) {
		state, check, err = c.planUpdate(ctx, module, code.Settings, del)
		if err == nil && code.Source != nil && state.Modules[module].Now().Binary != nil {
			fmt.Fprintf(c.output(), "Note: the running version of %s is compiled, but this update is interpreted. To "+
				"compile it, add --native.\n", module)
		}
		return check, err
	})
	if err != nil {
		return nil, nil, err
	}
	args, err := json.Marshal(meta.Args{Module: code.Variable, After: check.After, Delete: del})
	if err != nil {
		return nil, nil, err
	}
	now := state.Modules[m.name]
	update := &meta.Update{Module: m.name, Source: m.source, Args: args, Needs: m.Needs}
	update.Binary, update.Settings = m.binary, check.Settings
	if !m.Migrates {
		// Allow a rollback only if there is no migration. The previous version could not read migrated data.
		var back meta.Args
		if err := json.Unmarshal(now.Now().Args, &back); err != nil {
			return nil, nil, fmt.Errorf("cannot decode the deployment arguments of %s: %w", m.name, err)
		}
		back.After, back.Delete = check.After, nil
		if update.Back, err = json.Marshal(back); err != nil {
			return nil, nil, err
		}
	}
	var action meta.Action = update
	if now.Stuck() != nil {
		action = &meta.Mend{Update: *update}
	}
	left := func() map[string]int64 { return nil }
	if removesTopology(m.Readings) {
		left = c.pollBacklog(ctx, state, m.name)
	}
	done, err := c.do(ctx, m.name, action)
	was := left()
	if err != nil && done != nil && done.State == meta.Running {
		err = fmt.Errorf("%w\nThe previous version is still running, and its data is intact. Fix the problem or retry the "+
			"update", err)
	}
	return done, readings(m.Readings, was), err
}

// planUpdate returns the current state of the cluster, and the checks that an update of the module must pass.
func (c *Cluster) planUpdate(
	ctx context.Context, module string, changes Changes, del []string,
) (*meta.State, *inspect.Check, error) {
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return nil, nil, err
	}
	now, err := seen.State.Module(module)
	if err != nil {
		return nil, nil, err
	}
	i := now.Now()
	if i == nil {
		return nil, nil, fmt.Errorf("update %s: the module is not running: %s", module, now.Reason)
	}
	check := &inspect.Check{Tasks: i.Tasks, Threads: i.Threads, Workers: len(i.Workers), Delete: del}
	if check.Settings, err = changes.apply(i.Settings); err != nil {
		return nil, nil, err
	}
	if check.After, err = c.metadata(ctx, now); err != nil {
		return nil, nil, fmt.Errorf("update %s: %w", module, err)
	}
	return seen.State, check, nil
}

// Scale changes a module's numbers of threads, workers and replicas, and waits for the result. Zero fields of l keep
// their current values.
func (c *Cluster) Scale(ctx context.Context, module string, l Launched) (*meta.Module, error) {
	return c.scale(ctx, module, l, "")
}

// scale is like Scale, but places no workers on the node that the avoid argument names.
func (c *Cluster) scale(ctx context.Context, module string, l Launched, avoid string) (*meta.Module, error) {
	m, err := c.awaitAllWorkers(ctx, module)
	if err != nil {
		return nil, err
	}
	scale := &meta.Scale{Module: module, Threads: l.Threads, Workers: l.Workers, Replication: l.Replication}
	// Fetch the metadata only if the module is serving. In any other state, the conductors reject the command.
	if now := m.Now(); now != nil && m.State == meta.Running && now.Serves() {
		var args meta.Args
		if err := json.Unmarshal(now.Args, &args); err != nil {
			return nil, fmt.Errorf("cannot decode the deployment arguments of %s: %w", module, err)
		}
		args.Delete = nil
		soon, cancel := context.WithTimeout(ctx, restartTimeout)
		args.After, err = c.ModuleMetadata(soon, module)
		cancel()
		if err == nil {
			scale.Args, err = json.Marshal(args)
		} else if m, err = c.awaitAllWorkers(ctx, module); err == nil && m.Now() != nil && m.Now().Serves() {
			err = fmt.Errorf("scale %s: the module's workers are not responding; retry the command", module)
		} // otherwise the workers have just stopped, and the conductors reject the command
		if err != nil {
			return nil, err
		}
	}
	if scale.Nodes, err = c.Node().Supervisors(ctx); err != nil {
		return nil, err
	}
	scale.Nodes = slices.DeleteFunc(scale.Nodes, func(n string) bool { return n == avoid })
	if now := m.Now(); now != nil && cmp.Or(l.Replication, now.Replication) > 1 {
		return c.do(ctx, module, &meta.ScaleReplicated{Scale: *scale})
	}
	return c.do(ctx, module, scale)
}

// restartTimeout is how long Scale waits for restarting workers, for example after a failed scaling.
const restartTimeout = 10 * time.Second

// awaitAllWorkers waits until all workers of a module are running and returns the module. On timeout, it returns the
// module in its current state.
func (c *Cluster) awaitAllWorkers(ctx context.Context, module string) (*meta.Module, error) {
	soon, cancel := context.WithTimeout(ctx, restartTimeout)
	defer cancel()
	q := api.StateQuery{Fresh: true}
	for {
		seen, err := c.Node().State(ctx, q)
		if err != nil {
			return nil, err
		}
		m, err := seen.State.Module(module)
		now := (*meta.Instance)(nil)
		if err == nil {
			now = m.Now()
		}
		if now == nil || m.State != meta.Running || now.Serves() || soon.Err() != nil {
			return m, err
		}
		if _, err := c.Node().Newer(soon, api.StateQuery{After: seen.State.Version}); err != nil && ctx.Err() != nil {
			return nil, err
		}
	}
}

// do submits an action and waits for the operation to finish.
func (c *Cluster) do(ctx context.Context, module string, a meta.Action) (*meta.Module, error) {
	done, err := c.submit(ctx, a)
	if err != nil {
		return nil, mayContinue(err, module)
	}
	m, err := c.Node().Settled(ctx, module, done, c.Seen)
	if ctx.Err() != nil && c.Stdout != nil {
		fmt.Fprintf(c.Stdout, `The operation continues on the cluster. Run "ramaworkshop status %s" to see its `+
			"progress.\n", module)
	}
	return m, mayContinue(err, module)
}

// mayContinue annotates a connection error to say that the operation may still be running.
func mayContinue(err error, module string) error {
	if !errors.Is(err, api.ErrUnreachable) {
		return err
	}
	return fmt.Errorf("%w\nThe operation may continue on the cluster, even after its nodes have restarted. Run "+
		`"ramaworkshop status %s" before you repeat the command`, err, module)
}

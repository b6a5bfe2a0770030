package deploy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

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
	// Seen is an optional progress callback. It receives each new state of the module during an operation.
	Seen func(m *meta.Module)
}

// The Launched type holds the requested parallelism and replication factor of a module.
type Launched struct {
	Tasks, Threads, Workers, Replication int
}

// Launch launches an interpreted module without settings, and waits until it runs (see LaunchCode). The name argument
// is the package variable that holds the module.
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

// Update replaces a running module with a new version, after checking that the versions are compatible. The del
// argument lists the depots and PStates to delete. Each returned Reading describes a topology or depot subscription
// that the update removed or added.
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
		// If the update has no migration, allow a rollback by setting update.Back. A migration rules out a rollback,
		// because the previous version cannot read migrated data.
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

// mayContinue adds a note to a connection error: the operation may still be running on the cluster. Other errors are
// returned unchanged.
func mayContinue(err error, module string) error {
	if !errors.Is(err, api.ErrUnreachable) {
		return err
	}
	return fmt.Errorf("%w\nThe operation may continue on the cluster, even after its nodes have restarted. Run "+
		`"ramaworkshop status %s" before you repeat the command`, err, module)
}

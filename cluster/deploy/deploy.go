package deploy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Cluster is a connection to the cluster to which modules are deployed.
type Cluster struct {
	*client.Opened
	// Stdout receives anything that a module's code prints during the check that precedes a deployment.
	Stdout io.Writer
	// Seen is an optional progress callback. It receives each new state of the module during an operation.
	Seen func(m *meta.Module)
	// RefuseWarnings refuses an update whose dry run has a warning.
	RefuseWarnings bool
	// AcceptDamage turns the refusals of an update that would damage stored data into warnings.
	AcceptDamage bool
	// Proceed is optional. It is called after the warnings of an update have been printed, if stored data may be lost or
	// misread. It reports whether to apply the update.
	Proceed func() bool
}

// The Launched type holds the requested parallelism and replication factor of a module.
type Launched struct {
	Tasks, Threads, Workers, Replication int
}

// Launch launches an interpreted module without settings, and waits until it runs (see LaunchCode). varName is the
// package variable that holds the module.
func (c *Cluster) Launch(ctx context.Context, s *bundle.Source, varName string, l Launched) (*meta.Module, error) {
	return c.LaunchCode(ctx, &Code{Source: s, Variable: varName}, l)
}

// LaunchCode checks a module, sends its code to the cluster, and launches the module. It waits until the module is
// running.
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
	if err := c.checkNotPending(ctx, m.name); err != nil {
		return nil, err
	}
	nodes, err := m.eligibleNodes(ctx, c)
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
		return c.submitAndWait(ctx, m.name, &meta.LaunchReplicated{Launch: launch})
	}
	return c.submitAndWait(ctx, m.name, &launch)
}

// Update replaces a running module with a new version, after checking that the versions are compatible. toDelete lists
// the depots and PStates to delete. It first waits for the running migrations that the new version would abandon.
//
// Each returned Reading describes one effect of the update: a topology was removed, or a topology started or stopped
// reading a depot.
func (c *Cluster) Update(ctx context.Context, code *Code, toDelete []string) (*meta.Module, []Reading, error) {
	m, err := c.approvedUpdate(ctx, code, toDelete)
	if err != nil {
		return nil, nil, err
	}
	stopPolling := c.watchBacklog(ctx, m)
	updated, err := c.submitAndWait(ctx, m.name, m.action)
	backlog := stopPolling()
	if errors.Is(err, meta.ErrVersion) { // another operation has replaced the instance since the check
		return c.Update(ctx, code, toDelete)
	}
	if err != nil && updated != nil && updated.State == meta.Running && updated.Now().Binary.OtherProtocol() {
		err = fmt.Errorf("%w\nThe module's data is intact. Fix the problem or retry the update", err)
	} else if err != nil && updated != nil && updated.State == meta.Running {
		err = fmt.Errorf("%w\nThe previous version is still running, and its data is intact. Fix the problem or retry the "+
			"update", err)
	}
	return updated, sourceChanges(m.Readings, backlog), err
}

// approvedUpdate prepares an update, prints its warnings, and applies RefuseWarnings and Proceed. The cluster can
// change while a migration finishes or the user decides, so it then prepares the update again.
func (c *Cluster) approvedUpdate(ctx context.Context, code *Code, toDelete []string) (*preparedUpdate, error) {
	checker := *c
	var approved []engine.Change
	var awaited awaitedMigrations
	for {
		u, err := checker.prepareUpdate(ctx, code, toDelete, awaited, false)
		if err != nil {
			return nil, err
		}
		c.completePlan(ctx, u)
		checker.Stdout = nil // the notes of the check are printed once
		if slices.ContainsFunc(u.plan.Changes, u.waitsFor) && !u.refusedAfterWaiting() {
			if awaited, err = c.awaitMigrations(ctx, u); err != nil {
				return nil, err
			}
			continue
		}
		if err := u.plan.refusal(); err != nil {
			return nil, err
		}
		warnings := slices.DeleteFunc(u.plan.Changes, func(w engine.Change) bool {
			same := func(a engine.Change) bool {
				return a.Object == w.Object && a.Name == w.Name && a.RisksData() == w.RisksData()
			}
			return w.Action != engine.ActionWarn || slices.ContainsFunc(approved, same)
		})
		c.printWarnings(warnings)
		if c.Proceed == nil || !slices.ContainsFunc(warnings, engine.Change.RisksData) {
			return u, nil
		}
		if !c.Proceed() {
			return nil, fmt.Errorf("update %s: canceled; nothing was changed", u.name)
		}
		approved = append(approved, warnings...)
	}
}

// acceptsLateRecords reports whether the user consents to missed or repeated records: in advance, or when Proceed asks
// about these changes.
func (c *Cluster) acceptsLateRecords(changes []engine.Change) bool {
	asked := slices.ContainsFunc(changes, engine.Change.MiscountsRecords)
	return c.AcceptDamage && !c.RefuseWarnings && (c.Proceed == nil || asked)
}

func (c *Cluster) printWarnings(warnings []engine.Change) {
	for _, w := range warnings {
		fmt.Fprintln(c.output(), "Warning:", value.Escape(w.Object+" "+w.Detail))
	}
}

// preparedUpdate is an update that has been checked against a state of the cluster.
type preparedUpdate struct {
	*checkedModule
	state    *meta.State
	plan     *Plan
	action   meta.Action
	toDelete []string
	// migrations describes the running instance.
	migrations engine.MigrationFacts
	dryRun     bool
}

func (u *preparedUpdate) refusedAfterWaiting() bool {
	return slices.ContainsFunc(u.plan.Changes, func(c engine.Change) bool {
		return c.Action == engine.ActionRefuse && !u.waitsFor(c)
	})
}

func (c *Cluster) prepareUpdate(
	ctx context.Context, code *Code, toDelete []string, awaited awaitedMigrations, dryRun bool,
) (*preparedUpdate, error) {
	var state *meta.State
	var check *inspect.Check
	m, err := c.checkWithCycles(ctx, code, func(module string) (_ *inspect.Check, err error) {
		state, check, err = c.planUpdate(ctx, module, code.Settings, toDelete)
		if err != nil {
			return nil, err
		}
		check.DryRun = dryRun
		if awaited.instance == state.Modules[module].Now().Number {
			if check.After, err = engine.WithFinishedMigrations(module, check.After, awaited.finished); err != nil {
				return nil, err
			}
		}
		if err := c.noteUnconfirmedMigrations(state.Modules[module], check.After); err != nil {
			return nil, err
		}
		if code.Source != nil && state.Modules[module].Now().Binary != nil {
			fmt.Fprintf(c.output(), "Note: the running version of %s is compiled, but this update is interpreted. To "+
				"compile it, add --native.\n", module)
		}
		return check, nil
	})
	if err != nil {
		return nil, err
	}
	next := meta.Args{Module: code.Variable, After: check.After, Delete: toDelete, Pending: check.Pending}
	if m.Readings.After != nil {
		next.After = m.Readings.After
	}
	next.RecheckFeeds = !cannotStart(state.Modules[m.name]) && !c.acceptsLateRecords(m.Readings.Changes)
	args, err := json.Marshal(next)
	if err != nil {
		return nil, err
	}
	current := state.Modules[m.name]
	update := &meta.Update{Module: m.name, Source: m.source, Args: args, Needs: m.Needs, Replaces: current.Now().Number}
	update.Binary, update.Settings = m.binary, check.Settings
	// Enable rollback by setting update.Back. No migration starts until all new workers have started.
	var rollbackArgs meta.Args
	if err := json.Unmarshal(current.Now().Args, &rollbackArgs); err != nil {
		return nil, fmt.Errorf("cannot decode the deployment arguments of %s: %w", m.name, err)
	}
	rollbackArgs.After, rollbackArgs.Delete, rollbackArgs.Pending = check.After, nil, nil
	rollbackArgs.RecheckFeeds = false
	if update.Back, err = json.Marshal(rollbackArgs); err != nil {
		return nil, err
	}
	var action meta.Action = update
	if current.Switched() {
		action = &meta.Mend{Update: *update}
	}
	u := &preparedUpdate{checkedModule: m, state: state, plan: c.plan(ctx, m, current, update.Deployment), action: action}
	u.plan.addStoppedReaders(state, check)
	u.dryRun, u.toDelete = dryRun, toDelete
	if slices.ContainsFunc(u.plan.Changes, engine.Change.AbandonsMigration) {
		u.migrations, err = engine.ReadMigrationFacts(m.name, check.After)
	}
	return u, err
}

// planUpdate returns the current state of the cluster, and the checks that an update of the module must pass.
func (c *Cluster) planUpdate(
	ctx context.Context, module string, changes Changes, toDelete []string,
) (*meta.State, *inspect.Check, error) {
	seen, err := c.awaitSwitchover(ctx, module)
	if err != nil {
		return nil, nil, err
	}
	current, err := seen.State.Module(module)
	if err != nil {
		return nil, nil, err
	}
	i := current.Now()
	if i == nil {
		return nil, nil, fmt.Errorf("update %s: the module is not running: %s", module, current.Reason)
	}
	check := &inspect.Check{Tasks: i.Tasks, Threads: i.Threads, Workers: len(i.Workers), Delete: toDelete}
	if check.Settings, err = changes.apply(i.Settings); err != nil {
		return nil, nil, err
	}
	if check.After, err = c.fetchMetadata(ctx, current); err != nil {
		return nil, nil, fmt.Errorf("update %s: %w", module, err)
	}
	return seen.State, check, nil
}

func (c *Cluster) submitAndWait(ctx context.Context, module string, a meta.Action) (*meta.Module, error) {
	answer, err := c.Node().Do(ctx, a)
	if err != nil {
		return nil, annotateUnreachable(err, module)
	}
	m, err := c.Node().Settled(ctx, module, answer, c.Seen)
	if ctx.Err() != nil && c.Stdout != nil {
		fmt.Fprintf(c.Stdout, `The operation continues on the cluster. Run "ramaworkshop status %s" to see its `+
			"progress.\n", module)
	}
	return m, annotateUnreachable(err, module)
}

// annotateUnreachable adds a note to a connection error: the operation may still be running on the cluster. Other
// errors are returned unchanged.
func annotateUnreachable(err error, module string) error {
	if !errors.Is(err, api.ErrUnreachable) {
		return err
	}
	return fmt.Errorf("%w\nThe operation may continue on the cluster, even after its nodes have restarted. Run "+
		`"ramaworkshop status %s" before you repeat the command`, err, module)
}

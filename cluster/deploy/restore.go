package deploy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// Restore launches a module from a backup, and waits until the module runs. The caller must have verified the backup.
// Non-zero fields of l override the backup's numbers of threads, workers and replicas. The number of tasks cannot be
// changed.
//
// If code has a Source or an Executable, it replaces the backup's code. New code and new settings are checked like an
// update.
func (c *Cluster) Restore(
	ctx context.Context, d *backup.Dir, b *backup.Manifest, l Launched, code Code,
) (*meta.Module, error) {
	var action *meta.Restore
	err := c.checkNameIsFree(ctx, b)
	if err == nil {
		action, err = c.prepareRestore(ctx, d, b, l, code)
	}
	var launched meta.Answer
	if err == nil {
		launched, err = c.Node().Do(ctx, action)
	}
	if err != nil {
		return nil, fmt.Errorf("restore %s: %w", b.Module, err)
	}
	restored, err := c.sendBackup(ctx, d, b, launched)
	if err == nil && len(action.Pending) > 0 {
		fmt.Fprintf(c.output(), "Note: restore %s next. Until then, %s cannot use what it mirrors from there.\n",
			strings.Join(action.Pending, " and "), b.Module)
	}
	return restored, err
}

// CheckRestore returns the error for which Restore would refuse the code or the settings. The module may still exist.
func (c *Cluster) CheckRestore(ctx context.Context, d *backup.Dir, b *backup.Manifest, l Launched, code Code) error {
	if _, err := c.prepareRestore(ctx, d, b, l, code); err != nil {
		return fmt.Errorf("restore %s: %w", b.Module, err)
	}
	return nil
}

func (c *Cluster) checkNameIsFree(ctx context.Context, b *backup.Manifest) error {
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return err
	}
	if m := seen.State.Modules[b.Module]; m != nil && m.State != meta.Failed {
		return fmt.Errorf(`the module already exists (state: %s). To replace its data with the backup, run `+
			`"ramaworkshop destroy %s" first. Before that, check that a node is available for each replica (the `+
			`backup has replication factor %d). If you pass --source or --set, test them with --check`,
			m.State, b.Module, max(1, b.Replication))
	}
	return nil
}

// prepareRestore checks a restore, and returns the action that starts it.
func (c *Cluster) prepareRestore(
	ctx context.Context, d *backup.Dir, b *backup.Manifest, l Launched, code Code,
) (*meta.Restore, error) {
	threads := cmp.Or(l.Threads, b.Threads)
	action := &meta.Restore{Instance: b.Instance, Options: b.Options, From: b.Cluster, Launch: meta.Launch{
		Module: b.Module, Source: b.Source, Needs: b.Needs, Tasks: b.Tasks, Threads: threads,
		Workers: cmp.Or(l.Workers, min(b.Workers, threads)), Replication: cmp.Or(l.Replication, b.Replication),
	}}
	var m *checkedModule
	cyclic, pending, err := c.checkMirrored(ctx, d, b, code)
	action.Pending = slices.Sorted(maps.Keys(pending))
	if err == nil {
		action.Settings, err = code.Settings.apply(b.Settings)
	}
	if err == nil {
		m, err = c.checkCode(ctx, d, b, code, inspect.Check{Settings: action.Settings, Pending: pending})
	}
	if err == nil && code.given() {
		action.Source, action.Needs = m.source, m.Needs
		err = c.approveChanges(m.Readings, "the source removes", "code that lacks this change")
	} else if err == nil && m.Readings != nil {
		err = c.approveChanges(m.Readings, "the new settings remove", "its own settings")
	}
	if err == nil {
		err = c.checkOffsets(ctx, b, cyclic)
	}
	if err == nil {
		action.Args, err = json.Marshal(meta.Args{Module: m.variable, After: b.Metadata, Pending: pending})
	}
	if err == nil {
		action.Binary = m.binary
		action.Nodes, err = m.eligibleNodes(ctx, c)
	}
	return action, err
}

// checkMirrored returns an error if the cluster lacks a module that the backup mirrors.
//
// cyclic lists the mirrored modules that also depend on this one, so that none could be restored first. pending holds
// the catalogs of those that are not running yet, which come from their backups.
func (c *Cluster) checkMirrored(
	ctx context.Context, d *backup.Dir, b *backup.Manifest, code Code,
) (cyclic []string, pending map[string][]byte, err error) {
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return nil, nil, err
	}
	pending = map[string][]byte{}
	for _, name := range b.Needs {
		inCycle := slices.Contains(dependencies(seen.State, d, name), b.Module)
		if inCycle {
			cyclic = append(cyclic, name)
		}
		m := seen.State.Modules[name]
		switch missing := m == nil || m.State == meta.Failed || m.State == meta.Destroying; {
		case inCycle && (missing || m.State == meta.Launching):
			if pending[name], err = c.restoredCatalog(ctx, d.Sibling(name), code); err != nil {
				return nil, nil, fmt.Errorf("the backup of the mirrored module %s: %w", name, err)
			}
		case missing:
			return nil, nil, fmt.Errorf("the module depends on module %s, which is not running: restore %[1]s first. If "+
				"the modules mirror each other, their backups must be in the same directory", name)
		}
	}
	return cyclic, pending, nil
}

// dependencies returns a module and all that it mirrors, directly or indirectly. For a module that the cluster lacks,
// it consults the latest backup beside d, unless d is nil.
func dependencies(s *meta.State, d *backup.Dir, module string) []string {
	all := []string{module}
	for n := 0; n < len(all); n++ {
		var needs []string
		if m := s.Modules[all[n]]; m != nil && m.Now() != nil {
			needs = m.Now().Needs
		} else if d != nil {
			if b, err := d.Sibling(all[n]).Manifest(""); err == nil {
				needs = b.Needs
			}
		}
		for _, name := range needs {
			if !slices.Contains(all, name) {
				all = append(all, name)
			}
		}
	}
	return all
}

// restoredCatalog returns the catalog that a module will have once its latest backup is restored. If that backup's
// code cannot run, the module must be defined in the new code of the module that mirrors it.
func (c *Cluster) restoredCatalog(ctx context.Context, d *backup.Dir, code Code) ([]byte, error) {
	b, err := d.Manifest("")
	if err == nil {
		err = d.Verify(ctx, b)
	}
	if err != nil {
		return nil, err
	}
	check := inspect.Check{Settings: b.Settings, Catalog: true}
	m, err := c.checkCode(ctx, d, b, Code{}, check)
	if errors.Is(err, errNeedsCode) && code.given() {
		return c.catalogIn(ctx, code, b.Module, b.Args, withBackup(check, b))
	} else if err != nil {
		return nil, err
	}
	return m.Catalog, nil
}

// checkNotPending returns an error if a restored module is waiting for the named module to be restored. Its stored
// offsets would not apply to a new launch.
func (c *Cluster) checkNotPending(ctx context.Context, module string) error {
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return err
	}
	if m := seen.State.Modules[module]; m != nil && m.State != meta.Failed {
		return nil
	}
	for name, m := range seen.State.Modules {
		var args meta.Args
		if m.Now() != nil && json.Unmarshal(m.Now().Args, &args) == nil && args.Pending[module] != nil {
			return fmt.Errorf("the restored module %s mirrors the data in the backup of %s: restore %[2]s instead of "+
				"launching it, or first update %[1]s to remove its mirrors", name, module)
		}
	}
	return nil
}

// checkOffsets checks the backup's read offsets in other modules' depots. An offset past the end of a depot partition
// is an error, because the backup reflects records that are lost. The modules in cyclic are exempt, because
// no order of backups can avoid this for them.
func (c *Cluster) checkOffsets(ctx context.Context, b *backup.Manifest, cyclic []string) (err error) {
	partitions := map[[2]string][]engine.Partition{}
	for _, mirror := range b.Mirrors {
		if slices.Contains(cyclic, mirror.Module) {
			continue
		}
		depot := [2]string{mirror.Module, mirror.Depot}
		if partitions[depot] == nil {
			if partitions[depot], err = c.Partitions(ctx, mirror.Module, mirror.Depot); err != nil {
				return err
			}
		}
		var p engine.Partition // a missing partition counts as empty
		if mirror.Partition < len(partitions[depot]) {
			p = partitions[depot][mirror.Partition]
		}
		if p.Err != nil {
			return p.Err
		}
		if mirror.Offset > p.End {
			return fmt.Errorf("the backup has read partition %d of depot %s in module %s up to offset %d, but that "+
				"partition ends at offset %d, so the two would be inconsistent. Restore %[3]s from a backup that is newer "+
				"than this one, or select an older backup of %[6]s with --id",
				mirror.Partition, mirror.Depot, mirror.Module, mirror.Offset, p.End, b.Module)
		}
	}
	return nil
}

// checkCode loads the module from a backup, or from code if that is given, and checks that it can run on this cluster:
//   - The settings must be valid.
//   - Every object that it mirrors from another module must exist.
//   - No mirrored depot may have been replaced since the backup.
//
// For a compiled module, checkCode also uploads the binary to the nodes.
func (c *Cluster) checkCode(
	ctx context.Context, d *backup.Dir, b *backup.Manifest, code Code, check inspect.Check,
) (*checkedModule, error) {
	var args meta.Args
	err := json.Unmarshal(b.Args, &args)
	if err != nil {
		return nil, fmt.Errorf("cannot decode the module's deployment arguments: %w", err)
	}
	code.Variable = cmp.Or(code.Variable, args.Module)
	check = withBackup(check, b)
	check.NewCode, check.NewSettings = code.given(), !maps.Equal(check.Settings, b.Settings)
	switch {
	case check.NewCode:
	case b.Binary.OtherProtocol():
		return nil, CheckProtocol(b)
	case b.Binary != nil:
		code.Executable, code.Platform = d.Binaries().Path(*b.Binary), b.Binary.Platform
	default:
		if code.Source, err = bundle.Unpack(b.Source); err != nil {
			return nil, err
		}
	}
	m, err := c.check(ctx, &code, func(module string) (*inspect.Check, error) {
		if module != b.Module {
			return nil, fmt.Errorf("the source defines module %s, but the backup is of module %s", module, b.Module)
		}
		return &check, nil
	})
	if !check.NewCode && errors.As(err, new(bundle.Problems)) {
		return nil, fmt.Errorf("%w\n%w. Fix the source, and repeat the command with --source PATH", err, errNeedsCode)
	}
	return m, err
}

var errNeedsCode = errors.New("the backup has all its data, but its code cannot run")

// CheckProtocol returns an error if the backup can be restored only with new code, because of its binary.
func CheckProtocol(b *backup.Manifest) error {
	if !b.Binary.OtherProtocol() {
		return nil
	}
	return fmt.Errorf("%w: it was compiled with ramaworkshop %v, and this is %v. Require this release in the module's "+
		`go.mod, as "ramaworkshop link" does, and restore it with --native --source PATH`,
		errNeedsCode, b.Binary.Version(), protocol.Own)
}

// withBackup returns check with the description of the backup's data.
func withBackup(check inspect.Check, b *backup.Manifest) inspect.Check {
	check.Tasks, check.Threads, check.Workers, check.After, check.Restore = b.Tasks, b.Threads, b.Workers, b.Metadata, true
	return check
}

// approveChanges prints the warnings about the code or the settings that replace a backup's. It refuses what an update
// would refuse, ask about or wait for, and the removal of a subscription, whose backlog cannot be counted.
//
// In the error, removes precedes a removed topology, and instead is what to restore the backup with.
func (c *Cluster) approveChanges(r *engine.Readings, removes, instead string) error {
	advice := "restore the backup with " + instead + ", and then update the module"
	if len(r.Gone) > 0 {
		return fmt.Errorf("%s topology %s or one of its subscriptions: %s", removes, r.Gone[0].Topology, advice)
	}
	for _, w := range r.Changes {
		if w.Action == engine.ActionRefuse || w.RisksData() {
			return fmt.Errorf("%s %s\nOtherwise, %s", w.Object, w.Detail, advice)
		}
	}
	c.printWarnings(slices.DeleteFunc(r.Changes, func(w engine.Change) bool {
		return w.Action != engine.ActionWarn
	}))
	return nil
}

// failureTimeout is how long Restore waits for the conductors to record that a restore has failed. Without the wait, a
// user who retries at once would find the failed restore still in progress.
const failureTimeout = 10 * time.Second

// sendBackup loads a backup into a module that is being launched. It waits until all workers are prepared, sends them
// the backup, and waits for the launch to succeed or fail.
func (c *Cluster) sendBackup(
	ctx context.Context, d *backup.Dir, b *backup.Manifest, launched meta.Answer,
) (*meta.Module, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var sending sync.WaitGroup
	var sendErr error
	started := false
	m, err := c.Node().Settled(ctx, b.Module, launched, c.Seen, func(m *meta.Module) {
		i := m.Now()
		unprepared := func(w meta.Worker) bool { return w.State != meta.Prepared || w.Address == "" }
		if started || i == nil || i.Number != launched.Instance || slices.ContainsFunc(i.Workers, unprepared) {
			return
		}
		started = true
		place := &client.Place{Instance: i.Number, Identity: client.Identity{Store: i.StoreID}}
		for _, w := range i.Workers {
			place.Workers = append(place.Workers, client.Worker{Address: w.Address})
		}
		sending.Go(func() {
			if err := backup.Send(ctx, c.Workers(), d, b, place, i.Threads); err != nil && ctx.Err() == nil {
				sendErr = err
				time.AfterFunc(failureTimeout, cancel)
			}
		})
	})
	cancel()
	if sending.Wait(); sendErr != nil {
		return nil, fmt.Errorf("restore %s: %w", b.Module, sendErr)
	}
	return m, err
}

package deploy

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// Restore launches a module from a backup, and waits until the module runs. The caller must have verified the backup.
// Non-zero fields of l override the backup's numbers of threads, workers and replicas. The number of tasks cannot be
// changed.
func (c *Cluster) Restore(
	ctx context.Context, d *backup.Dir, b *backup.Manifest, l Launched, changes Changes,
) (*meta.Module, error) {
	threads := cmp.Or(l.Threads, b.Threads)
	action := &meta.Restore{Instance: b.Instance, Options: b.Options, From: b.Cluster, Launch: meta.Launch{
		Module: b.Module, Source: b.Source, Needs: b.Needs, Tasks: b.Tasks, Threads: threads,
		Workers: cmp.Or(l.Workers, min(b.Workers, threads)), Replication: cmp.Or(l.Replication, b.Replication),
	}}
	m := &checkedModule{}
	err := c.checkRestore(ctx, b)
	if err == nil {
		action.Settings, err = changes.apply(b.Settings)
	}
	if err == nil && (len(b.Needs) > 0 || b.Binary != nil || !changes.empty()) {
		m, err = c.checkCode(ctx, d, b, action.Settings)
	}
	if err == nil {
		err = c.checkOffsets(ctx, b)
	}
	if err == nil {
		action.Args, err = withMetadata(b.Args, b.Metadata)
	}
	if err == nil {
		action.Binary = m.binary
		action.Nodes, err = m.eligibleNodes(ctx, c)
	}
	var launched meta.Answer
	if err == nil {
		launched, err = c.submit(ctx, action)
	}
	if err != nil {
		return nil, fmt.Errorf("restore %s: %w", b.Module, err)
	}
	return c.sendBackup(ctx, d, b, launched)
}

// checkRestore returns an error if the backup cannot be restored into this cluster.
func (c *Cluster) checkRestore(ctx context.Context, b *backup.Manifest) error {
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return err
	}
	if m := seen.State.Modules[b.Module]; m != nil && m.State != meta.Failed {
		return fmt.Errorf(`the module already exists (state: %s). To replace its data with the backup, run "ramaworkshop `+
			`destroy %s" first`, m.State, b.Module)
	}
	for _, name := range b.Needs {
		if m := seen.State.Modules[name]; m == nil || m.State == meta.Failed || m.State == meta.Destroying {
			return fmt.Errorf("the module depends on module %s, which is not running: restore %[1]s first", name)
		}
	}
	return nil
}

// checkOffsets checks the backup's read offsets in other modules' depots. An offset past the end of a depot partition
// is an error, because the restored module would skip new records.
func (c *Cluster) checkOffsets(ctx context.Context, b *backup.Manifest) (err error) {
	partitions := map[[2]string][]engine.Partition{}
	for _, mirror := range b.Mirrors {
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
				"partition ends at offset %d, so new records would be skipped. Restore %[3]s from a backup that is newer "+
				"than this one, or select an older backup of %[6]s with --id",
				mirror.Partition, mirror.Depot, mirror.Module, mirror.Offset, p.End, b.Module)
		}
	}
	return nil
}

// checkCode loads the module from a backup, and checks that it can run on this cluster:
//   - The settings must be valid.
//   - Every object that it mirrors from another module must exist.
//   - No mirrored depot may have been replaced since the backup.
//
// For a compiled module, checkCode also uploads the binary to the nodes.
func (c *Cluster) checkCode(
	ctx context.Context, d *backup.Dir, b *backup.Manifest, settings map[string]string,
) (*checkedModule, error) {
	var args meta.Args
	err := json.Unmarshal(b.Args, &args)
	if err != nil {
		return nil, fmt.Errorf("cannot decode the module's deployment arguments: %w", err)
	}
	code := &Code{Variable: args.Module}
	if b.Binary != nil {
		code.Executable, code.Platform = d.Binaries().Path(*b.Binary), b.Binary.Platform
	} else if code.Source, err = bundle.Unpack(b.Source); err != nil {
		return nil, err
	}
	return c.check(ctx, code, func(string) (*inspect.Check, error) {
		return &inspect.Check{
			Settings: settings, Tasks: b.Tasks, Threads: b.Threads, Workers: b.Workers, After: b.Metadata, Restore: true,
		}, nil
	})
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

package torture

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
)

// backupOperation returns the operation that backs up a module. All backups share a directory, so later ones are
// incremental.
func (r *run) backupOperation(module string) operation {
	dir := filepath.Join(r.dir, "backups")
	var id string
	var saved []*load
	return operation{
		what: "back up " + module, module: module,
		do: func(ctx context.Context) error {
			began := time.Since(r.began)
			summary, err := r.operator().Backup(ctx, module, dir)
			if err != nil {
				return err
			}
			id = summary.ID
			for _, l := range r.loads {
				if l.module == module {
					saved = append(saved, &load{
						workload: l.workload, name: l.name, module: module, depots: l.depots, history: l.history.asOf(began),
					})
				}
			}
			return nil
		},
		check: func(ctx context.Context) error {
			r.logf("  restore backup %s in another cluster", id)
			err := r.checkBackup(ctx, backup.At(dir, module), id, saved)
			if v := (*Violation)(nil); errors.As(err, &v) {
				v.Message = fmt.Sprintf("in the restored backup %s: %s", id, v.Message)
			}
			return err
		},
	}
}

// checkBackup restores a backup in a new single-node cluster, and compares the restored data with the history of each
// given workload.
func (r *run) checkBackup(ctx context.Context, d *backup.Dir, id string, loads []*load) (err error) {
	manifest, err := d.Manifest(id)
	if err == nil {
		err = d.Verify(ctx, manifest)
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	} else if err != nil {
		return violation("lost", "%v", err)
	}
	dir := filepath.Join(r.dir, "restored")
	cluster, err := r.localCluster(dir)
	if err != nil {
		return err
	}
	started, _, err := cluster.Up(ctx, 1)
	if err != nil {
		return err
	}
	defer func() {
		// Remove the files only after a successful check. After a failure, they are kept as evidence.
		if killErr := cluster.Kill(context.Background(), started[0].Name); err == nil {
			err = errors.Join(killErr, os.RemoveAll(dir))
		}
	}()
	c, err := client.Open(ctx, started[0].RPC, nil)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := await(ctx, "the restore", func(ctx context.Context) error {
		_, err := (&deploy.Cluster{Opened: c, Stdout: io.Discard}).Restore(ctx, d, manifest,
			deploy.Launched{Replication: 1}, deploy.Code{})
		return err
	}); err != nil {
		return err
	}
	for _, l := range loads {
		found, err := session{l, "restored", c.Router}.verify(ctx)
		if found = append(found, l.checkChanged()...); len(found) > 0 {
			err = found[0]
		}
		if v := (*Violation)(nil); errors.As(err, &v) {
			v.Workload = l.name
		}
		if err != nil {
			return err
		}
	}
	return nil
}

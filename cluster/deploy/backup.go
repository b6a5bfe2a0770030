package deploy

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Backup adds a backup of a running module to a directory. It fails if the directory belongs to another cluster.
func (c *Cluster) Backup(ctx context.Context, module, dir string) (*backup.Summary, error) {
	return c.backUp(ctx, module, dir, false)
}

// BackupShared is like Backup, but dir may also be used for the backups of other clusters.
func (c *Cluster) BackupShared(ctx context.Context, module, dir string) (*backup.Summary, error) {
	return c.backUp(ctx, module, dir, true)
}

func (c *Cluster) backUp(ctx context.Context, module, dir string, shared bool) (*backup.Summary, error) {
	m, err := c.awaitAllWorkers(ctx, module)
	if err != nil {
		return nil, err
	}
	if m.State != meta.Running {
		return nil, fmt.Errorf(`cannot back up module %s in the state %q: retry when "ramaworkshop status %[1]s" shows `+
			"that it is running", module, m.State)
	}
	i := m.Now()
	manifest := &backup.Manifest{
		Module: module, Instance: i.Number, Options: m.Options, Needs: i.Needs,
		Tasks: i.Tasks, Threads: i.Threads, Workers: len(i.Workers), Replication: i.Replication, Deployment: i.Deployment,
	}
	d := backup.At(dir, module)
	manifest.RestoredFrom, manifest.Nodes = m.RestoredFrom, i.Nodes()
	if manifest.Cluster, err = c.ID(ctx); err == nil && !shared {
		err = d.CheckWriter(manifest.Origin)
	}
	if err != nil {
		return nil, err
	}
	var summary *backup.Summary
	if manifest.Args, err = variableOnly(i.Args); err == nil {
		manifest.Source, err = c.Node().Source(ctx, api.SourceQuery{Hash: i.Source})
	}
	copied := false
	if err == nil && i.Binary != nil && d.Binaries().Verify(*i.Binary) != nil {
		if err = d.Create(); err == nil {
			copied, err = true, c.download(ctx, i, d.Binaries())
		}
	}
	if err == nil {
		// Fetch the module's metadata before taking the data snapshot. In the opposite order, the metadata could mark a
		// migration as finished although the snapshot still contains unmigrated data.
		manifest.Metadata, err = c.ModuleMetadata(ctx, module)
	}
	if err == nil {
		summary, err = backup.Take(ctx, c.Workers(), d, manifest)
	}
	if err != nil {
		return nil, fmt.Errorf("back up %s: %w", module, err)
	}
	if i.Binary != nil {
		summary.Bytes += i.Binary.Size
	}
	if copied {
		summary.NewBytes += i.Binary.Size
	}
	return summary, nil
}

// ID returns the cluster's ID.
func (c *Cluster) ID(ctx context.Context) (string, error) {
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return "", err
	}
	return seen.State.Cluster, nil
}

// variableOnly takes a meta.Args in JSON, and returns it without the fields that applied only to that deployment.
func variableOnly(encoded json.RawMessage) (json.RawMessage, error) {
	var args meta.Args
	if err := json.Unmarshal(encoded, &args); err != nil {
		return nil, fmt.Errorf("cannot decode the module's deployment arguments: %w", err)
	}
	return json.Marshal(meta.Args{Module: args.Module})
}

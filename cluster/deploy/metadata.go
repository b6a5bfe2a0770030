package deploy

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// fetchMetadata returns a deployed module's metadata, which is needed to check that an update is compatible. It asks
// the workers, or uses the conductors' copy if no worker is running.
func (c *Cluster) fetchMetadata(ctx context.Context, m *meta.Module) ([]byte, error) {
	if m.Switched() && !m.Now().Served() {
		return previousMetadata(m.Now())
	}
	// If no worker is serving, wait, because the workers may just be restarting.
	if !m.Now().ServesSome() {
		refreshed, err := c.awaitAllWorkers(ctx, m.Name)
		if err != nil {
			return nil, err
		}
		var saved meta.SavedMetadata
		if instance := refreshed.Now(); instance != nil && !instance.ServesSome() &&
			json.Unmarshal(refreshed.Metadata.Bytes, &saved) == nil {
			if saved.Instance == instance.Number {
				return engine.MarkOutdated(m.Name, saved.Metadata)
			} else if !instance.Served() { // a failed repair has left a version that never started
				return previousMetadata(instance)
			}
		}
	}
	return c.ModuleMetadata(ctx, m.Name)
}

// previousMetadata returns the metadata of the version before i, which still applies if i has never started.
func previousMetadata(i *meta.Instance) ([]byte, error) {
	var args meta.Args
	if err := json.Unmarshal(i.Args, &args); err != nil {
		return nil, fmt.Errorf("cannot decode the module's deployment arguments: %w", err)
	}
	return args.After, nil
}

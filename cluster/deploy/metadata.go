package deploy

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// metadata returns the metadata that an update of the module must be compatible with. It asks the workers, and uses the
// conductors' copy if no worker is running.
func (c *Cluster) metadata(ctx context.Context, m *meta.Module) ([]byte, error) {
	if m.Stuck() != nil && !m.Now().Served() {
		// No worker of the stuck instance has run, so the metadata that the instance was deployed with still applies.
		var args meta.Args
		if err := json.Unmarshal(m.Now().Args, &args); err != nil {
			return nil, fmt.Errorf("cannot decode the module's deployment arguments: %w", err)
		}
		return args.After, nil
	}
	if !m.Now().ServesSome() { // wait first, because the workers may just be restarting
		later, err := c.awaitAllWorkers(ctx, m.Name)
		if err != nil {
			return nil, err
		}
		var by meta.SavedMetadata
		if now := later.Now(); now != nil && !now.ServesSome() && json.Unmarshal(later.Metadata.Bytes, &by) == nil &&
			by.Instance == now.Number {
			return by.Metadata, nil
		}
	}
	return c.ModuleMetadata(ctx, m.Name)
}

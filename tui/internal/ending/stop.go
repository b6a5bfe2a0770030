package ending

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
)

// StopNodes stops the cluster of a workshop folder, and describes the outcome.
func StopNodes(ctx context.Context, dir string) string {
	c, err := local.At(dir)
	if err == nil {
		_, err = c.Stop(ctx)
	}
	if err != nil {
		return fmt.Sprintf("Cannot stop the nodes: %v.", err)
	}
	return `Stopped the nodes. Their data was kept, and "ramaworkshop cluster up" starts them again.`
}

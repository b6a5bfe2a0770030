package deploy

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/binaries"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// CurrentCode fetches the source or binary of a running module, so that the module can be redeployed with different
// settings. A binary is downloaded into the given temporary directory.
func (c *Cluster) CurrentCode(ctx context.Context, module, tempDir string) (*Code, error) {
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return nil, err
	}
	m, err := seen.State.Module(module)
	if err != nil {
		return nil, err
	}
	i := m.Now()
	switch {
	case i == nil:
		return nil, fmt.Errorf("update %s: the module is not running: %s", module, m.Reason)
	case m.Next() != nil: // a deployment is in progress, and redeploying the old code could undo it
		return nil, fmt.Errorf(`cannot update module %s in the state %q: retry when "ramaworkshop status %[1]s" shows `+
			"that it is running", module, m.State)
	}
	var args meta.Args
	if err := json.Unmarshal(i.Args, &args); err != nil {
		return nil, fmt.Errorf("cannot decode the deployment arguments of %s: %w", module, err)
	}
	code := &Code{Variable: args.Module}
	if i.Binary != nil {
		store := binaries.Store{Dir: tempDir}
		code.Executable, code.Platform = store.Path(*i.Binary), i.Binary.Platform
		return code, c.download(ctx, i, store)
	}
	packed, err := c.Node().Source(ctx, api.SourceQuery{Hash: i.Source})
	if err == nil {
		code.Source, err = bundle.Unpack(packed)
	}
	return code, err
}

// Platforms returns the distinct GOOS/GOARCH values of the live nodes that can run workers, in sorted order.
func (c *Cluster) Platforms(ctx context.Context) ([]string, error) {
	nodes, err := c.Node().Nodes(ctx)
	return platformsOf(slices.DeleteFunc(nodes, func(n api.Node) bool {
		return n.State != api.NodeAlive || !slices.Contains(n.Roles, "supervisor")
	})), err
}

package local

import (
	"context"
	"fmt"
)

// Create defines a new cluster of the named nodes without starting them, so that the caller can prepare their data
// directories. Up then starts the nodes.
func (c *Cluster) Create(ctx context.Context, names []string) error {
	if err := checkPlatform(); err != nil {
		return err
	}
	return c.withLock(ctx, func() error {
		if k, err := c.read(); err != nil {
			return err
		} else if k != nil {
			return fmt.Errorf("%s already has a cluster", c.folder)
		}
		k, err := c.createDir(ctx)
		if err != nil {
			return err
		}
		for _, name := range names {
			k.Nodes = append(k.Nodes, &Node{Name: name, Expect: min(len(names), maxBootstrapNodes)})
		}
		return c.write(k)
	})
}

// DataDir returns the data directory of a node.
func (c *Cluster) DataDir(name string) string { return c.path(name) }

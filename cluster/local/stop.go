package local

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// shutdownTimeout is the time limit for a graceful shutdown, in which the workers finish their in-flight work.
const shutdownTimeout = 30 * time.Second

// Stop shuts down the nodes and keeps their data, so that Up can restart them. It signals all nodes at the same time,
// so that none continues without the others. It returns the names of the nodes that were running.
func (c *Cluster) Stop(ctx context.Context) (ran []string, err error) {
	if err := checkPlatform(); err != nil {
		return nil, err
	}
	err = c.locked(ctx, func() error {
		k, err := c.read()
		if err != nil {
			return err
		}
		if k == nil {
			return fmt.Errorf("%s has no cluster: \"ramaworkshop cluster up\" starts one", c.folder)
		}
		if err := c.refreshStatus(k.Nodes); err != nil {
			return err
		}
		all, err := processes()
		if err != nil {
			return err
		}
		var nodes, families []int
		for _, n := range k.Nodes {
			if n.PID != 0 {
				ran, nodes = append(ran, n.Name), append(nodes, n.PID)
				families = append(families, all.family(n.PID)...)
			}
		}
		if err := errors.Join(signal(families, resume), signal(nodes, leave)); err != nil {
			return err
		}
		if gone, err := awaitExit(ctx, families, shutdownTimeout); gone || err != nil {
			return err
		}
		for _, n := range nodes { // kill the remaining nodes, as in a power failure
			if err := stopNode(ctx, n, kill); err != nil {
				return err
			}
		}
		return nil
	})
	return ran, err
}

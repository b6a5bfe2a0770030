package local

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// shutdownTimeout is the time limit for a graceful shutdown, in which the workers finish their in-flight work. It
// exceeds the 30 seconds after which a node exits by itself.
const shutdownTimeout = 35 * time.Second

// Stop shuts down the nodes and keeps their data, so that Up can restart them. It signals all nodes at the same time,
// so that none continues without the others. It returns the names of the nodes that were running.
func (c *Cluster) Stop(ctx context.Context) (stopped []string, err error) {
	if err := checkPlatform(); err != nil {
		return nil, err
	}
	err = c.withLock(ctx, func() error {
		k, err := c.read()
		if err != nil {
			return err
		}
		if k == nil {
			return fmt.Errorf("%s has no cluster: \"ramaworkshop cluster up\" starts one", c.folder)
		}
		if err := c.refreshStatus(k); err != nil {
			return err
		}
		k.Stopped = true
		_ = c.write(k) // the mark only changes messages, and a full disk must not keep the nodes running
		all, err := processes()
		if err != nil {
			return err
		}
		var nodePIDs, allPIDs []int
		for _, n := range k.Nodes {
			if n.PID != 0 {
				stopped, nodePIDs = append(stopped, n.Name), append(nodePIDs, n.PID)
				allPIDs = append(allPIDs, all.subtree(n.PID)...)
			}
		}
		if err := errors.Join(signal(allPIDs, resume), signal(nodePIDs, terminate)); err != nil {
			return err
		}
		if exited, err := awaitExit(ctx, allPIDs, shutdownTimeout); exited || err != nil {
			return err
		}
		for _, n := range nodePIDs { // kill the remaining nodes, as in a power failure
			if err := stopNode(ctx, n, kill); err != nil {
				return err
			}
		}
		return nil
	})
	return stopped, err
}

// Stopped reports whether the cluster of a workshop folder was stopped by Stop, and has not been started since.
func Stopped(folder string) bool {
	c, err := At(folder)
	if err != nil || folder == "" {
		return false
	}
	k, _ := c.read()
	return k != nil && k.Stopped
}

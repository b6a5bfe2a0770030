package local

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/netfault"
)

// withNode calls the given function with the current state of a node, while holding the cluster's lock.
func (c *Cluster) withNode(ctx context.Context, name string, fn func(k *clusterFile, n *Node) error) error {
	if err := checkPlatform(); err != nil {
		return err
	}
	return c.withLock(ctx, func() error {
		k, n, err := c.node(name)
		if err != nil {
			return err
		}
		return fn(k, n)
	})
}

// Kill kills a node and its workers simultaneously, as if the machine had lost power. The node's data is kept.
func (c *Cluster) Kill(ctx context.Context, name string) error {
	return c.withNode(ctx, name, func(_ *clusterFile, n *Node) error {
		if n.PID == 0 {
			return notRunningError(n)
		}
		return stopNode(ctx, n.PID, kill)
	})
}

// KillWorker kills a worker process, which its node then restarts. It fails if the PID is not that of a worker of the
// named node.
func (c *Cluster) KillWorker(ctx context.Context, name string, pid int) error {
	return c.withNode(ctx, name, func(_ *clusterFile, n *Node) error {
		if n.PID == 0 {
			return notRunningError(n)
		}
		all, err := processes()
		if err != nil {
			return err
		}
		if !slices.Contains(all.subtree(n.PID)[1:], pid) {
			return fmt.Errorf("process %d is not a worker of %s", pid, name)
		}
		return signal([]int{pid}, kill)
	})
}

// Terminate shuts a node down gracefully, and waits until its processes have exited. Its data is kept.
func (c *Cluster) Terminate(ctx context.Context, name string) error {
	return c.withNode(ctx, name, func(_ *clusterFile, n *Node) error {
		if n.PID == 0 {
			return notRunningError(n)
		}
		all, err := processes()
		if err != nil {
			return err
		}
		pids := all.subtree(n.PID)
		if err := signal(pids[:1], terminate); err != nil {
			return err
		}
		if exited, err := awaitExit(ctx, pids, shutdownTimeout); exited || err != nil {
			return err
		}
		return fmt.Errorf("%s is still running %v after SIGTERM", name, shutdownTimeout)
	})
}

// Wipe deletes the data of a node that is not running, as if its disk had been replaced. Its logs are kept.
func (c *Cluster) Wipe(ctx context.Context, name string) error {
	return c.withNode(ctx, name, func(_ *clusterFile, n *Node) error {
		if n.PID != 0 {
			return fmt.Errorf("cannot delete the data of %s because it is running", name)
		}
		if err := awaitUnused(ctx, c.path(name)); err != nil {
			return err
		}
		entries, err := os.ReadDir(c.path(name))
		for _, e := range entries {
			if e.Name() != "logs" {
				err = errors.Join(err, os.RemoveAll(filepath.Join(c.path(name), e.Name())))
			}
		}
		return err
	})
}

// Start restarts a stopped node with its existing data.
func (c *Cluster) Start(ctx context.Context, name string) error {
	return c.withNode(ctx, name, func(k *clusterFile, n *Node) error {
		switch {
		case n.Paused:
			return fmt.Errorf(`%s is paused: resume it with "ramaworkshop cluster resume %s"`, name, name)
		case n.PID != 0 && n.Cut:
			return fmt.Errorf(`%s is already running, but it is partitioned: reconnect it with `+
				`"ramaworkshop cluster heal %s"`, name, name)
		case n.PID != 0:
			return fmt.Errorf("%s is already running", name)
		}
		_, err := c.startNodes(ctx, k, []*Node{n})
		return err
	})
}

// Pause suspends a node's processes. The node stops responding, but its connections stay open.
func (c *Cluster) Pause(ctx context.Context, name string) error {
	return c.withNode(ctx, name, func(_ *clusterFile, n *Node) error {
		switch {
		case n.PID == 0:
			return notRunningError(n)
		case n.Paused:
			return fmt.Errorf(`%s is already paused: resume it with "ramaworkshop cluster resume %s"`, name, name)
		}
		return signalNode(n, pause)
	})
}

// Resume resumes a paused node.
func (c *Cluster) Resume(ctx context.Context, name string) error {
	return c.withNode(ctx, name, func(_ *clusterFile, n *Node) error {
		switch {
		case n.PID == 0:
			return notRunningError(n)
		case !n.Paused:
			return fmt.Errorf("%s is not paused", name)
		}
		return signalNode(n, resume)
	})
}

// Partition isolates a node and its workers from the other nodes. Both sides keep running, and clients such as the
// CLI can reach both.
func (c *Cluster) Partition(ctx context.Context, name string) error {
	return c.withNode(ctx, name, func(_ *clusterFile, n *Node) error {
		switch {
		case n.PID == 0:
			return notRunningError(n)
		case n.Cut:
			return fmt.Errorf(`%s is already partitioned: reconnect it with "ramaworkshop cluster heal %s"`, name, name)
		}
		if err := os.WriteFile(filepath.Join(c.path("cut"), name), nil, 0o644); err != nil {
			return err
		}
		time.Sleep(netfault.MaxDelay)
		return nil
	})
}

// Heal reconnects a partitioned node.
func (c *Cluster) Heal(ctx context.Context, name string) error {
	return c.withNode(ctx, name, func(_ *clusterFile, n *Node) error {
		if !n.Cut {
			return fmt.Errorf("%s is not partitioned", name)
		}
		if err := os.Remove(filepath.Join(c.path("cut"), name)); err != nil {
			return err
		}
		time.Sleep(netfault.MaxDelay)
		return nil
	})
}

// CutLink blocks all traffic between two nodes except gossip. Both can still reach all other nodes.
func (c *Cluster) CutLink(a, b string) error {
	defer time.Sleep(netfault.MaxDelay)
	return os.WriteFile(filepath.Join(c.path("cut"), netfault.LinkName(a, b)), nil, 0o644)
}

// HealLink undoes CutLink.
func (c *Cluster) HealLink(a, b string) error {
	defer time.Sleep(netfault.MaxDelay)
	return os.Remove(filepath.Join(c.path("cut"), netfault.LinkName(a, b)))
}

func notRunningError(n *Node) error {
	return fmt.Errorf(`%s is not running: run "ramaworkshop cluster start %s" to restart it with its existing `+
		"data", n.Name, n.Name)
}

// signalNode sends a signal to a node and its workers. It signals the node first, so that the node cannot start a new
// worker that would miss the signal.
func signalNode(n *Node, s syscall.Signal) error {
	err := signal([]int{n.PID}, s)
	all, listErr := processes()
	return errors.Join(err, listErr, signal(all.subtree(n.PID)[1:], s))
}

package local

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// leaves is how long a node may take to leave before it is killed: its data goes away in any case.
const leaves = 3 * time.Second

// Down ends the nodes, the last one first, and removes everything that they had. It returns false when there was
// nothing.
func (c *Cluster) Down(ctx context.Context) (was bool, err error) {
	if err := possible(); err != nil {
		return false, err
	}
	err = c.locked(ctx, func() error {
		all, err := processes()
		if err != nil {
			return err
		}
		_, none := os.Stat(c.dir)
		was = none == nil || len(all.nodes(c.dir)) > 0
		return c.end(ctx, leave)
	})
	return was, err
}

// finishes is how long nodes may take to leave whose data stays: their workers finish what they have begun.
const finishes = 30 * time.Second

// Stop ends the nodes, and keeps what they have: Up starts them again. They are told at the same time, so that none has
// the others go on without it. It returns the names of those that ran.
func (c *Cluster) Stop(ctx context.Context) (ran []string, err error) {
	if err := possible(); err != nil {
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
		if err := c.see(k.Nodes); err != nil {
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
		if gone, err := ended(ctx, families, finishes); gone || err != nil {
			return err
		}
		for _, n := range nodes { // its data is as after a loss of power
			if err := endOne(ctx, n, kill); err != nil {
				return err
			}
		}
		return nil
	})
	return ran, err
}

// end ends the processes with a signal, and removes the folder.
func (c *Cluster) end(ctx context.Context, by syscall.Signal) error {
	for _, dir := range c.places() {
		if err := endAll(ctx, dir, by); err != nil {
			return err
		}
	}
	if _, err := os.Stat(c.path("cluster.json")); errors.Is(err, fs.ErrNotExist) {
		os.Remove(c.path("cluster.json.new"))
		if err := os.Remove(c.dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s was not deleted because it contains files that do not belong to the cluster", c.dir)
		}
		return nil
	}
	entries, err := os.ReadDir(c.dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.Name() != "cluster.json" { // which says whose the folder is, as long as there is something in it
			if err := os.RemoveAll(c.path(e.Name())); err != nil {
				return err
			}
		}
	}
	return os.RemoveAll(c.dir)
}

// places are the folders that processes of this cluster may name: its own, and where it was before it was moved.
func (c *Cluster) places() []string {
	out := []string{c.dir}
	var k kept
	b, err := os.ReadFile(c.path("cluster.json"))
	if err != nil || json.Unmarshal(b, &k) != nil || k.Dir == "" || k.Dir == c.dir {
		return out
	}
	if _, err := os.Stat(filepath.Join(k.Dir, "cluster.json")); errors.Is(err, fs.ErrNotExist) {
		out = append(out, k.Dir)
	}
	return out
}

// endAll ends the nodes that have their data in a folder, the last one first.
func endAll(ctx context.Context, dir string, by syscall.Signal) error {
	all, err := processes()
	if err != nil {
		return err
	}
	for _, p := range slices.Backward(all.nodes(dir)) {
		if err := endOne(ctx, p.pid, by); err != nil {
			return err
		}
	}
	return nil
}

// endOne ends a node with its workers, and returns when they are gone.
func endOne(ctx context.Context, node int, by syscall.Signal) error {
	all, err := processes()
	if err != nil {
		return err
	}
	family := all.family(node)
	if by != kill {
		// Its workers need not finish what they have begun, for what comes of it is removed.
		if err := errors.Join(signal(family, resume), signal(family[:1], by), signal(family[1:], kill)); err != nil {
			return err
		}
		if gone, err := ended(ctx, family, leaves); gone || err != nil {
			return err
		}
		if all, err = processes(); err != nil {
			return err
		}
		family = append(family, all.family(node)...)
	}
	if err := signal(family, kill); err != nil {
		return err
	}
	if gone, err := ended(ctx, family, leaves); !gone && err == nil {
		return fmt.Errorf("process %d was killed but has not exited: it may be waiting for an unresponsive disk", node)
	} else {
		return err
	}
}

// ended waits until none of some processes is there.
func ended(ctx context.Context, pids []int, patience time.Duration) (bool, error) {
	for late := time.Now().Add(patience); ; {
		all, err := processes()
		if err != nil {
			return false, err
		}
		if !slices.ContainsFunc(pids, all.has) {
			return true, nil
		}
		if time.Now().After(late) {
			return false, nil
		}
		select {
		case <-ctx.Done():
			return false, context.Cause(ctx)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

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

// downTimeout is how long Cluster.Down waits for a node to exit before killing it. A clean exit matters little, because
// Down then deletes the node's data.
const downTimeout = 3 * time.Second

// Down removes the cluster: it stops the nodes, last node first, and deletes their data. It returns false if there was
// no cluster.
func (c *Cluster) Down(ctx context.Context) (existed bool, err error) {
	if err := checkPlatform(); err != nil {
		return false, err
	}
	err = c.withLock(ctx, func() error {
		all, err := processes()
		if err != nil {
			return err
		}
		_, statErr := os.Stat(c.dir)
		existed = statErr == nil || len(all.nodes(c.dir)) > 0
		return c.destroy(ctx, terminate)
	})
	return existed, err
}

// destroy stops the processes with a signal and deletes the cluster's directory.
func (c *Cluster) destroy(ctx context.Context, sig syscall.Signal) error {
	for _, dir := range c.dataDirs() {
		if err := stopAll(ctx, dir, sig); err != nil {
			return fmt.Errorf("%s was not deleted, because a node could not be stopped: %w", c.dir, err)
		}
	}
	if err := awaitUnused(ctx, c.dir); err != nil {
		return err
	}
	if _, err := os.Stat(c.path("cluster.json")); errors.Is(err, fs.ErrNotExist) {
		os.Remove(c.path("cluster.json.new"))
		if left, _ := os.ReadDir(c.dir); len(left) == 1 {
			os.Remove(c.path(ignoreFile))
		}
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
		// Delete cluster.json last. If the deletion is interrupted, this file still marks the directory as a cluster
		// directory.
		if e.Name() != "cluster.json" && e.Name() != ignoreFile {
			if err := os.RemoveAll(c.path(e.Name())); err != nil {
				return err
			}
		}
	}
	// While cluster.json exists, another process would write ignoreFile again.
	if err := os.Remove(c.path("cluster.json")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.RemoveAll(c.dir)
}

// awaitUnused must succeed before dir is deleted. It gives processes that are exiting time to release their stores.
func awaitUnused(ctx context.Context, dir string) error {
	for deadline := time.Now().Add(downTimeout); ; time.Sleep(20 * time.Millisecond) {
		err := checkUnused(dir)
		if err == nil {
			return nil
		}
		if ctx.Err() != nil || time.Now().After(deadline) {
			return fmt.Errorf("%s was not deleted: %w", dir, err)
		}
	}
}

// dataDirs returns the paths that identify this cluster's nodes in a process listing. Usually that is just c.dir. If
// the directory has moved or has a second path, the path that the nodes were started with is included.
func (c *Cluster) dataDirs() []string {
	out := []string{c.dir}
	var k clusterFile
	b, err := os.ReadFile(c.path("cluster.json"))
	if err != nil || json.Unmarshal(b, &k) != nil || k.Dir == "" || k.Dir == c.dir {
		return out
	}
	if _, err := os.Stat(filepath.Join(k.Dir, "cluster.json")); errors.Is(err, fs.ErrNotExist) || sameDir(k.Dir, c.dir) {
		out = append(out, k.Dir)
	}
	return out
}

// stopAll stops the nodes whose data is in dir by sending them sig. It stops them one at a time, in reverse order.
func stopAll(ctx context.Context, dir string, sig syscall.Signal) error {
	all, err := processes()
	if err != nil {
		return err
	}
	for _, p := range slices.Backward(all.nodes(dir)) {
		if err := stopNode(ctx, p.pid, sig); err != nil {
			return err
		}
	}
	return nil
}

// stopNode stops a node's process and its workers, and waits for them to exit.
func stopNode(ctx context.Context, pid int, sig syscall.Signal) error {
	all, err := processes()
	if err != nil {
		return err
	}
	pids := all.subtree(pid)
	if sig != kill {
		// Send sig to the node (pids[0]). Kill its workers outright, because their data is about to be deleted.
		if err := errors.Join(signal(pids, resume), signal(pids[:1], sig), signal(pids[1:], kill)); err != nil {
			return err
		}
		if exited, err := awaitExit(ctx, pids, downTimeout); exited || err != nil {
			return err
		}
		if all, err = processes(); err != nil {
			return err
		}
		pids = append(pids, all.subtree(pid)...)
	}
	if err := signal(pids, kill); err != nil {
		return err
	}
	if exited, err := awaitExit(ctx, pids, downTimeout); !exited && err == nil {
		return fmt.Errorf("process %d was killed but has not exited: it may be waiting for an unresponsive disk", pid)
	} else {
		return err
	}
}

// awaitExit waits for the given processes to exit. It returns false on timeout.
func awaitExit(ctx context.Context, pids []int, timeout time.Duration) (bool, error) {
	for deadline := time.Now().Add(timeout); ; {
		all, err := processes()
		if err != nil {
			return false, err
		}
		if !slices.ContainsFunc(pids, all.has) {
			return true, nil
		}
		if time.Now().After(deadline) {
			return false, nil
		}
		select {
		case <-ctx.Done():
			return false, context.Cause(ctx)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

//go:build unix

package main

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// firstWorkerDir returns the directory of worker 0 on a node.
func (c *replicatedTally) firstWorkerDir(node string) string {
	c.Helper()
	dirs := slices.DeleteFunc(c.directories(node), func(dir string) bool { return filepath.Base(dir)[0] != '0' })
	if len(dirs) != 1 {
		c.Fatalf("node %s has the directories %v", node, dirs)
	}
	return dirs[0]
}

// damageFiles overwrites a few bytes near the beginning of the matching files.
func (c *replicatedTally) damageFiles(dir, pattern string) {
	names, _ := filepath.Glob(filepath.Join(dir, pattern))
	for _, name := range names {
		if f, err := os.OpenFile(name, os.O_WRONLY, 0); err == nil { // the store may have deleted the file
			_, err = f.WriteAt([]byte("damage"), 30)
			c.must(errors.Join(err, f.Close()))
		}
	}
}

// awaitReplacement waits until one of worker 0's replicas has been replaced and all dirs have been deleted. old is the
// state of the instance before the replacement. The result is the state afterwards.
func (c *replicatedTally) awaitReplacement(old *meta.Instance, dirs ...string) *meta.Instance {
	c.Helper()
	i := c.await("the replica is replaced", func(i *meta.Instance) bool {
		return isHealthy(i) && meta.Generation(i.Replicas[0]) > meta.Generation(old.Replicas[0]) &&
			!slices.ContainsFunc(dirs, func(dir string) bool { _, err := os.Stat(dir); return err == nil })
	})
	c.awaitProgress()
	return i
}

func TestVerify(t *testing.T) {
	c := newReplicatedTally(t)
	i := c.await("all replicas run", isHealthy)
	c.run("All replicas of module Tally are intact and have the same data.", "verify", "Tally")

	// Damage two of the three running replicas, including the leader.
	leader := i.Leader(0).Node
	other := map[string]string{"a": "b", "b": "c", "c": "a"}[leader]
	dirs := []string{c.firstWorkerDir(leader), c.firstWorkerDir(other)}
	c.damageFiles(dirs[0], "MANIFEST-*")
	c.damageFiles(dirs[1], "MANIFEST-*")
	if out, err := c.try("verify", "Tally"); err == nil || !strings.Contains(out, "is damaged or truncated at byte 0") ||
		!strings.Contains(out, "is replaced automatically") {
		t.Errorf("verify with damaged replicas: %v: %s", err, out)
	}
	i = c.awaitReplacement(i, dirs...)

	// Kill a node, and then damage its replica's log.
	dir := c.firstWorkerDir("a")
	c.signal("a", syscall.SIGKILL)
	c.await("the node is lost", func(i *meta.Instance) bool { return i.Voters(0, meta.Lost) == 1 })
	c.damageFiles(dir, "*.log")
	c.start("a")
	i = c.awaitReplacement(i, dir)

	// Add a stray key to one replica. Its files stay valid, but its data now differs from that of the other replicas.
	dir = c.firstWorkerDir("b")
	c.signal("b", syscall.SIGTERM)
	db, err := storage.Open(storage.Options{Dir: dir})
	c.must(err)
	b := db.NewBatch()
	b.Set(storage.MetaKey("stray"), nil)
	c.must(errors.Join(db.Apply(b), db.Close()))
	c.start("b")
	c.await("the replica is back", isHealthy)
	suite.Eventually(t, "verify reports the diverged replica", func() bool {
		out, _ := c.try("verify", "Tally", "--json")
		var v status.Verification
		c.must(json.NewDecoder(strings.NewReader(out)).Decode(&v))
		return slices.ContainsFunc(v.Copies, func(r status.VerifiedCopy) bool {
			return r.Node == "b" && (r.Verdict == status.Diverged || strings.Contains(r.Reason, "diverged"))
		})
	})
	c.awaitReplacement(i, dir)
	if kept, _ := filepath.Glob(filepath.Join(c.data, "b", "orphaned", "*", meta.DivergedFile)); len(kept) != 1 {
		t.Errorf("the diverged replica's data was not set aside: %v", kept)
	}

	c.run("", "scale", "--module", "Tally", "--replication-factor", "1")
	c.run("All files of module Tally are intact.", "verify", "Tally")
	c.verify()
	node := c.await("the module runs", func(i *meta.Instance) bool { return i.Serves() }).Workers[0].Node
	for _, dir := range c.directories(node) {
		c.damageFiles(dir, "MANIFEST-*")
	}
	if out, err := c.try("verify", "Tally"); err == nil || !strings.Contains(out, "Worker 0 has no undamaged copy") {
		t.Errorf("verify with a damaged worker: %v: %s", err, out)
	}
	suite.Eventually(t, "status reports the damage", func() bool {
		out, _ := c.try("status", "Tally")
		return strings.Contains(out, "Tally is degraded") && strings.Contains(out, meta.NoUndamagedCopy)
	})
}

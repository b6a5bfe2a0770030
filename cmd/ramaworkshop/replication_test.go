//go:build unix

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// replicatedTally is a test cluster that runs the module Tally under load. Each node is a separate process. Every
// append must succeed.
type replicatedTally struct {
	*testing.T
	data, source string
	nodes        map[string]*nodeProcess
	client       *rama.Cluster

	stop    atomic.Bool
	loading sync.WaitGroup
	acked   atomic.Int64
}

func newReplicatedTally(t *testing.T) *replicatedTally {
	suite.OnlyLong(t)
	c := &replicatedTally{T: t, data: t.TempDir(), nodes: map[string]*nodeProcess{}}
	c.source = filepath.Join(c.data, "tally.go")
	c.must(os.WriteFile(c.source, []byte(tallySource), 0o644))
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		for name, n := range c.nodes {
			output := n.output()
			t.Logf("node %s:\n%s", name, output[max(0, len(output)-1500):])
		}
		logs, _ := filepath.Glob(filepath.Join(c.data, "*", "logs", "*"))
		for _, name := range logs {
			b, _ := os.ReadFile(name)
			t.Logf("%s:\n%s", name, b[max(0, len(b)-1500):])
		}
	})
	for _, name := range []string{"a", "b", "c"} {
		c.start(name)
	}
	if out, err := c.try("deploy", "--action", "launch", "--source", c.source, "--replication-factor", "4"); err == nil ||
		!strings.Contains(out, "replication factor 4 needs 4 nodes") {
		t.Errorf("a factor above the number of nodes: %v: %s", err, out)
	}
	c.run("2 workers with 3 replicas each",
		"deploy", "--action", "launch", "--source", c.source, "--threads", "2", "--replication-factor", "3")
	var err error
	c.client, err = rama.OpenCluster(t.Context(), c.nodes["a"].address)
	c.must(err)
	t.Cleanup(func() {
		c.stop.Store(true)
		c.client.Close()
		c.loading.Wait()
	})
	for i := range 2 {
		c.loading.Go(func() {
			for n := 0; !c.stop.Load(); n++ {
				if _, err := c.client.Depot("Tally", "*words").Append(context.Background(), fmt.Sprint(i, " ", n)); err != nil {
					t.Errorf("append: %v", err)
					return
				}
				c.acked.Add(1)
			}
		})
	}
	c.awaitProgress()
	return c
}

func (c *replicatedTally) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// anyNode returns the first running node, or nil.
func (c *replicatedTally) anyNode() *nodeProcess {
	for _, name := range []string{"a", "b", "c", "d"} {
		if n := c.nodes[name]; n != nil {
			return n
		}
	}
	return nil
}

// start starts a node, and waits until it can run workers. For the first two nodes it returns without waiting, because
// the cluster does not form until three nodes are running.
func (c *replicatedTally) start(name string) {
	flags := []string{"--data", filepath.Join(c.data, name), "--bootstrap-expect", "3"}
	if n := c.anyNode(); n != nil {
		flags = append(flags, "--join", n.gossip)
	}
	if c.nodes[name] = startNode(c.T, name, flags...); len(c.nodes) >= 3 {
		c.pollNode("node "+name+" has joined", func(n *api.Client) bool {
			nodes, _ := n.Nodes(c.Context())
			return slices.ContainsFunc(nodes, func(n api.Node) bool { return n.Name == name && n.State == "alive" && n.Voter }) &&
				len(nodes) >= 3 && !slices.ContainsFunc(nodes, func(n api.Node) bool { return n.State == "missing" })
		})
	}
}

func (c *replicatedTally) signal(name string, s syscall.Signal) {
	c.must(c.nodes[name].cmd.Process.Signal(s))
	_ = c.nodes[name].cmd.Wait() // a killed process reports an error
	delete(c.nodes, name)
}

func (c *replicatedTally) try(args ...string) (string, error) {
	out, err := exec.Command("ramaworkshop", append(args, "--cluster", c.anyNode().address)...).CombinedOutput()
	return string(out), err
}

func (c *replicatedTally) run(want string, args ...string) {
	c.Helper()
	if out, err := c.try(args...); err != nil || !strings.Contains(out, want) {
		c.Fatalf("%v: %v: %s\nwant: %s", args, err, out, want)
	}
}

func (c *replicatedTally) pollNode(what string, cond func(n *api.Client) bool) {
	c.Helper()
	n, err := api.Dial(c.anyNode().address, nil)
	c.must(err)
	defer n.Close()
	suite.Eventually(c, what, func() bool { return cond(n) })
}

// await waits until the current instance of Tally satisfies a condition, and returns that instance.
func (c *replicatedTally) await(what string, cond func(i *meta.Instance) bool) (i *meta.Instance) {
	c.Helper()
	c.pollNode(what, func(n *api.Client) bool {
		seen, err := n.State(c.Context(), api.StateQuery{Fresh: true})
		if err != nil {
			return false
		}
		i = seen.State.Modules["Tally"].Now()
		return cond(i)
	})
	return i
}

// isHealthy reports whether every worker has exactly i.Replication replicas, and each replica is a voter in the state
// Serving.
func isHealthy(i *meta.Instance) bool {
	for n := range i.Workers {
		if i.Voters(n, meta.Serving) != i.Replication || len(i.Processes(n)) != i.Replication {
			return false
		}
	}
	return i.Serves()
}

func (c *replicatedTally) awaitProgress() {
	c.Helper()
	from := c.acked.Load()
	suite.Eventually(c, "appends are acknowledged", func() bool { return c.acked.Load() > from+20 || c.Failed() })
	if c.Failed() {
		c.FailNow()
	}
}

// verify checks that every acknowledged record is stored once and has been processed.
func (c *replicatedTally) verify() {
	c.Helper()
	c.awaitProgress()
	c.stop.Store(true)
	c.loading.Wait()
	stored := int64(0)
	for p := range 4 {
		info, err := c.client.Depot("Tally", "*words").PartitionInfo(c.Context(), p)
		c.must(err)
		stored += int64(info.End)
	}
	total, err := c.client.Query("Tally", "total").Invoke(c.Context())
	if c.must(err); stored != c.acked.Load() || total != c.acked.Load() {
		c.Errorf("%d records were acknowledged, %d are stored, and %v were processed", c.acked.Load(), stored, total)
	}
}

func (c *replicatedTally) directories(node string) []string {
	names, _ := filepath.Glob(filepath.Join(c.data, node, "modules", "*", "[0-9]*"))
	return names
}

func TestReplicatedNodeFailures(t *testing.T) {
	c := newReplicatedTally(t)
	i := c.await("all replicas run", isHealthy)
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM} {
		node, old := i.Workers[0].Node, *i.Leader(0)
		c.signal(node, signal)
		c.awaitProgress()
		c.start(node)
		i = c.await("the node's replicas are back", func(i *meta.Instance) bool {
			return isHealthy(i) && i.Leader(0).Leads.Term > old.Leads.Term &&
				i.Replicas[0][old.ID-1].Opened > old.Opened
		})
	}

	// Restart a node with an empty disk, and check that it gets new replicas.
	c.signal("b", syscall.SIGKILL)
	c.must(os.RemoveAll(filepath.Join(c.data, "b")))
	c.await("the node is lost", func(i *meta.Instance) bool { return i.Voters(0, meta.Lost) == 1 })
	c.start("b")
	c.await("the lost replicas are replaced", func(i *meta.Instance) bool {
		return isHealthy(i) && meta.Generation(i.Replicas[0]) > 3 && meta.Generation(i.Replicas[1]) > 3
	})
	suite.Eventually(t, "the old directories are deleted", func() bool { return len(c.directories("b")) == 2 })

	c.signal("c", syscall.SIGKILL)
	c.awaitProgress()
	c.await("the node is lost", func(i *meta.Instance) bool { return i.Voters(0, meta.Lost) == 1 })
	if out, err := c.try("node", "remove", "c"); err == nil || !strings.Contains(out, "no node can take the replica") {
		t.Fatalf("removing a node without a spare: %v: %s", err, out)
	}
	c.start("d")
	c.run("Module Tally now runs on a, b, d.", "node", "remove", "c")

	// Restart the removed node. It must delete its outdated replicas, and then accept new ones.
	c.start("c")
	suite.Eventually(t, "the removed replicas are deleted", func() bool { return len(c.directories("c")) == 0 })
	c.run("Module Tally now runs on b, c, d.", "node", "drain", "a")
	suite.Eventually(t, "the drained node has no data", func() bool { return len(c.directories("a")) == 0 })
	c.verify()
}

func TestReplicatedOperations(t *testing.T) {
	c := newReplicatedTally(t)
	update := []string{"deploy", "--action", "update", "--source", c.source}
	c.run("with 3 replicas each", update...)
	c.awaitProgress()

	broken := filepath.Join(c.data, "broken.go")
	c.must(os.WriteFile(broken, []byte(strings.Replace(tallySource, `s := topologies.Stream("seen")`,
		`setup.DeclareTaskGlobal("*g", func(int) any { panic("no such file") })
	s := topologies.Stream("seen")`, 1)), 0o644))
	if out, err := c.try("deploy", "--action", "update", "--source", broken); err == nil ||
		!strings.Contains(out, "rolled back") {
		t.Fatalf("an update that cannot start: %v: %s", err, out)
	}
	c.awaitProgress()

	c.run("3 workers with 3 replicas each.", "scale", "--module", "Tally", "--threads", "4", "--workers", "3")
	c.awaitProgress()
	c.run("2 workers.", "scale", "--module", "Tally", "--workers", "2", "--replication-factor", "1")
	c.awaitProgress()
	c.run("2 workers with 3 replicas each.", "scale", "--module", "Tally", "--replication-factor", "3")
	c.awaitProgress()

	// Check that an update succeeds while one node is down. That node's replicas must catch up when it returns.
	c.signal("c", syscall.SIGKILL)
	c.await("the node is lost", func(i *meta.Instance) bool { return i.Voters(0, meta.Lost) == 1 && i.Serves() })
	c.run("with 3 replicas each", update...)
	c.start("c")
	c.await("all replicas run", isHealthy)
	c.signal("b", syscall.SIGKILL)
	c.verify()

	c.run("Destroyed module Tally", "destroy", "Tally")
	c.start("b")
	for _, node := range []string{"a", "b", "c"} {
		suite.Eventually(t, "the data is deleted", func() bool { return len(c.directories(node)) == 0 })
	}
}

func TestReplicatedMajorityLost(t *testing.T) {
	c := newReplicatedTally(t)
	c.verify()
	if out, err := c.try("rebuild", "Tally"); err == nil || !strings.Contains(out, "there is nothing to rebuild") {
		t.Fatalf("rebuilding a healthy module: %v: %s", err, out)
	}
	c.signal("b", syscall.SIGTERM)
	// Append records to bring node "a" up to date. Node "b" is stopped, so every quorum includes "a". A successful
	// append therefore proves that "a" has the whole log.
	for n := range 20 {
		_, err := c.client.Depot("Tally", "*words").Append(t.Context(), fmt.Sprint("last ", n))
		c.must(err)
		c.acked.Add(1)
	}
	c.signal("c", syscall.SIGTERM)
	for _, node := range []string{"b", "c"} {
		for _, dir := range c.directories(node) {
			c.must(os.RemoveAll(dir))
		}
		c.start(node)
	}
	c.await("no worker has a quorum", func(i *meta.Instance) bool {
		return !slices.ContainsFunc([]int{0, 1}, func(n int) bool {
			return len(i.Replicas[n]) != 5 || !strings.HasPrefix(i.Workers[n].Reason, "no quorum")
		})
	})
	c.run("Worker 1 will continue from its replica on node a.", "rebuild", "Tally", "--yes")
	c.await("all replicas run", isHealthy)
	c.signal("a", syscall.SIGKILL)
	if total, err := c.client.Query("Tally", "total").Invoke(t.Context()); err != nil || total != c.acked.Load() {
		t.Errorf("after the rebuild, the total is %v: %v", total, err)
	}
}

// TestReplicatedFromReleasedCluster adds replicas to a module whose data was written by an earlier release. The module
// must then survive the loss of a node.
func TestReplicatedFromReleasedCluster(t *testing.T) {
	suite.OnlyLong(t)
	c := startReleasedCluster(t, "killed")
	c.eventually("every worker serves", func() bool { return c.total() != "" })
	c.run("scale", "--module", "Ledger", "--replication-factor", "3")
	_ = c.nodes[2].cmd.Process.Kill() // cannot fail, because the process is running
	c.nodes, c.sites = c.nodes[:2], c.sites[:2]
	c.checkSent(60)
	c.checkReceived(40) // the topology is still paused
	c.pay(61, 68)
	c.run("resume-topology", "Ledger", "totals")
	c.eventually("the microbatch topology catches up", func() bool { return c.total() == fmt.Sprint(68*69/2) })
	c.checkReceived(68)
	c.checkDepot(68)
}

//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

const tallySource = `package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Tally = Module("Tally", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", Random)
	s := topologies.Stream("seen")
	s.DeclarePState("$$seen", MapSchema(String, Long))
	s.Source("*words", "*word",
		If(ops.Eq("*word", "bad"), Throw("bad \x1b[2J word")),
		HashPartition("*word"),
		LocalTransform("$$seen", Key("*word"), TermVal(1)))
	topologies.Query("total", In(), "*total",
		AllPartition(),
		LocalSelect("$$seen", MapVals).Out("*n"),
		OriginPartition(),
		aggs.Sum("*n").Out("*total"))
})
`

// tallyCluster is a cluster of three node processes. Each node runs one worker of the module Tally. The client field is
// connected to the first node.
type tallyCluster struct {
	*testing.T
	data   string
	nodes  [3]*nodeProcess
	client *rama.Cluster
	words  int64 // the number of distinct words appended
}

func newTallyCluster(t *testing.T) *tallyCluster {
	suite.OnlyLong(t)
	c := &tallyCluster{T: t, data: t.TempDir()}
	c.start(0)
	c.start(1, "--join", c.nodes[0].gossip)
	c.start(2, "--join", c.nodes[0].gossip)
	c.await("three nodes can run workers", func() bool {
		names, _ := c.node(0).Supervisors(t.Context())
		return len(names) == 3
	})
	source := filepath.Join(t.TempDir(), "tally.go")
	if err := os.WriteFile(source, []byte(tallySource), 0o644); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("ramaworkshop", "deploy", "--action", "launch", "--source", source, "--tasks", "8",
		"--threads", "4", "--workers", "3", "--cluster", c.nodes[0].address).CombinedOutput(); err != nil {
		t.Fatalf("deploy: %v: %s", err, out)
	}
	var err error
	if c.client, err = rama.OpenCluster(t.Context(), c.nodes[0].address); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.client.Close() })
	c.checkClient()
	return c
}

// start starts node i on new ports. A restarted node keeps its data directory.
func (c *tallyCluster) start(i int, flags ...string) {
	name := fmt.Sprint("n", i)
	c.nodes[i] = startNode(c.T, name, append(flags, "--data", filepath.Join(c.data, name), "--bootstrap-expect", "3")...)
}

func (c *tallyCluster) node(i int) *api.Client {
	n, err := api.Dial(c.nodes[i].address, nil)
	if err != nil {
		c.Fatal(err)
	}
	c.Cleanup(func() { n.Close() })
	return n
}

func (c *tallyCluster) await(what string, ok func() bool) {
	c.Helper()
	for end := time.Now().Add(3 * time.Minute); !ok(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			c.Fatal("timed out waiting until", what)
		}
	}
}

// awaitWorker waits until the worker on node i is serving and satisfies ok. It returns the worker and its process ID.
func (c *tallyCluster) awaitWorker(i int, what string, ok func(meta.Worker) bool) (w meta.Worker, pid int) {
	c.Helper()
	node := c.node(i)
	c.await(what, func() bool {
		seen, err := node.State(c.Context(), api.StateQuery{})
		if err != nil || seen.State.Modules["Tally"] == nil {
			return false
		}
		now := seen.State.Modules["Tally"].Now()
		number := slices.IndexFunc(now.Workers, func(w meta.Worker) bool { return w.Node == fmt.Sprint("n", i) })
		if w = now.Workers[number]; w.State != meta.Serving || !ok(w) {
			return false
		}
		details, err := node.Worker(c.Context(), api.WorkerQuery{Module: "Tally", Instance: now.Number, Worker: number})
		if err != nil || len(details.Processes) == 0 {
			return false
		}
		last := details.Processes[len(details.Processes)-1]
		pid = last.PID
		return last.Incarnation == w.Incarnation
	})
	return w, pid
}

// awaitSuccessor waits until node i runs a newer incarnation of the given worker. It returns the new worker and its
// process ID.
func (c *tallyCluster) awaitSuccessor(i int, old meta.Worker) (meta.Worker, int) {
	c.Helper()
	return c.awaitWorker(i, "the worker serves", func(w meta.Worker) bool { return w.Incarnation > old.Incarnation })
}

// checkClient checks that the client can append and query.
func (c *tallyCluster) checkClient() {
	c.Helper()
	for range 16 {
		c.words++
		// An append to a worker that has just died has an unknown outcome. Retrying is safe, because these appends are
		// idempotent.
		for n := 1; ; n++ {
			_, err := c.client.Depot("Tally", "*words").Append(c.Context(), fmt.Sprint("word ", c.words))
			if err == nil {
				break
			} else if n == 3 || !errors.Is(err, rama.ErrUnanswered) {
				c.Fatal(err)
			}
		}
	}
	if total, err := c.client.Query("Tally", "total").Invoke(c.Context()); err != nil || total != c.words {
		c.Fatalf("the total is %v, want %d: %v", total, c.words, err)
	}
}

func TestClientFollowsMovedNodes(t *testing.T) {
	c := newTallyCluster(t)
	admin, err := client.Open(t.Context(), c.nodes[0].address, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	for i := 2; i >= 0; i-- {
		old, _ := c.awaitSuccessor(i, meta.Worker{})
		c.nodes[i].cmd.Process.Signal(syscall.SIGTERM)
		c.nodes[i].cmd.Wait()
		c.start(i, "--join", c.nodes[(i+1)%3].gossip)
		c.awaitSuccessor(i, old)
		c.checkClient()
	}
	if err := admin.SetOption(c.Context(), "Tally", "seen", "topology.max.retries", int64(5)); err != nil {
		t.Error("set an option:", err)
	}
	if err := c.client.Destroy(c.Context(), "Tally"); err != nil {
		t.Error("destroy:", err)
	}

	for _, n := range c.nodes {
		n.cmd.Process.Kill()
		n.cmd.Wait()
	}
	_, err = c.client.Depot("Tally", "*words").Append(c.Context(), "late")
	for _, n := range c.nodes {
		if !errors.Is(err, api.ErrUnreachable) || !strings.HasPrefix(err.Error(), "nothing was stored") ||
			!strings.Contains(err.Error(), n.address) {
			t.Fatalf("without nodes, an append returns %v; want %s among the addresses", err, n.address)
		}
	}
}

// TestQueriesReturnAfterWorkerRestart checks that no query hangs when worker A restarts and worker B learns of the
// restart late. The test causes the delay by pausing B's node.
func TestQueriesReturnAfterWorkerRestart(t *testing.T) {
	c := newTallyCluster(t)
	for round := range 4 {
		var followers []int
		c.await("there is a leader", func() bool {
			nodes, _ := c.node(0).Nodes(c.Context())
			followers = nil
			for i, n := range nodes {
				if !n.Leader {
					followers = append(followers, i)
				}
			}
			return len(nodes) == 3 && len(followers) == 2
		})
		// Pause one follower node, and kill the worker on the other. The client needs node 0, so pause followers[1],
		// which is never node 0.
		paused, killed := c.nodes[followers[1]].cmd.Process, followers[0]
		old, pid := c.awaitSuccessor(killed, meta.Worker{})

		var queries sync.WaitGroup
		sending, stop := context.WithCancel(c.Context())
		queries.Go(func() {
			for ; sending.Err() == nil; time.Sleep(25 * time.Millisecond) {
				queries.Go(func() {
					// Allow a timeout, because on a slow machine the query may expire while the node is paused.
					_, err := c.client.Query("Tally", "total").Invoke(c.Context())
					if err != nil && !errors.Is(err, rama.ErrTimeout) {
						t.Errorf("round %d: %v", round, err)
					}
				})
			}
		})
		func() {
			defer queries.Wait()
			defer stop()
			defer paused.Signal(syscall.SIGCONT)
			paused.Signal(syscall.SIGSTOP)
			syscall.Kill(pid, syscall.SIGKILL)
			c.awaitSuccessor(killed, old)
			// Wait until the client has connected to the new worker. Reading from every task forces that connection.
			for n := range c.words {
				if _, err := c.client.PState("Tally", "$$seen").SelectOne(c.Context(), rama.Key(fmt.Sprint(n))); err != nil {
					t.Errorf("round %d: %v", round, err)
				}
			}
		}()
		c.checkClient()
	}
}

func TestFrozenWorkerAndFailingRecordAreLogged(t *testing.T) {
	c := newTallyCluster(t)
	old, pid := c.awaitSuccessor(1, meta.Worker{})
	syscall.Kill(pid, syscall.SIGSTOP)
	c.awaitWorker(1, "the worker is shown as unresponsive", func(w meta.Worker) bool {
		return strings.HasPrefix(w.Reason, supervisor.Unresponsive)
	})
	if now, _ := c.awaitSuccessor(1, old); !strings.Contains(now.Reason, "did not respond for 30s") {
		t.Errorf("the new worker is %+v", now)
	}
	if output := c.nodes[1].output(); !strings.Contains(output, "worker is not responding") {
		t.Errorf("the node's log is:\n%s", output)
	}
	c.checkClient()

	if _, err := c.client.Depot("Tally", "*words").Append(c.Context(), "bad"); err == nil {
		t.Error("the bad record is processed")
	}
	var output string
	c.await("a node logs the record", func() bool {
		output = c.nodes[0].output() + c.nodes[1].output() + c.nodes[2].output()
		return strings.Contains(output, "[2J word")
	})
	if strings.Contains(output, "\x1b[2J") || !strings.Contains(output, "topology seen, depot *words, partition ") {
		t.Errorf("the logs of the nodes are:\n%q", output)
	}
}

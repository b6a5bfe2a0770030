//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// recoverySource has modules that record the numbers in their own depot, or in that of the module in the setting
// "mirror". With the setting "start", task 0 writes to $$ticks at once, and task 1 fails after that delay.
const recoverySource = `package recovery

import (
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func define(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy(ops.Identity))
	s, m := topologies.Stream("s"), topologies.Microbatch("m")
	s.DeclarePState("$$ticks", MapSchema(Long, Long))
	s.DeclarePState("$$seen", MapSchema(Long, Long))
	m.DeclarePState("$$counts", MapSchema(Long, Long))
	source := "*in"
	if other := setup.Setting("mirror", ""); other != "" {
		source = "*other"
		setup.MirrorDepot(source, other, "*in")
	}
	s.Source(source, "*n", LocalTransform("$$seen", Key("*n"), TermVal(1)))
	m.Source(source, "%mb", Invoke("%mb").Out("*n"), LocalTransform("$$counts", Key("*n"), NilToVal(0), Term(ops.Inc)))
	if start := setup.Setting("start", ""); start != "" {
		setup.DeclareTickDepot("*tick", 10*time.Millisecond)
		s.Source("*tick", "*t", LocalTransform("$$ticks", Key(0), TermVal(1)))
		setup.DeclareTaskGlobal("*connection", func(task int) any {
			if delay, _ := time.ParseDuration(start); task == 1 {
				time.Sleep(delay)
				panic("cannot connect")
			}
			return task
		})
	}
}

var A = Module("A", define)
var B = Module("B", define)
`

func (c *replicatedTally) deployArgs(action, module string, flags ...string) []string {
	source := c.writeFile("recovery.go", recoverySource)
	return append([]string{"deploy", "--action", action, "--module", module, "--source", source}, flags...)
}

func (c *replicatedTally) appendNumbers(module string, numbers ...int) {
	for _, n := range numbers {
		c.run("", "append", module, "*in", fmt.Sprint(n))
	}
}

// awaitNumbers waits until both topologies of a module have processed each number, the microbatch exactly once.
func (c *replicatedTally) awaitNumbers(module string, numbers ...int) {
	for _, n := range numbers {
		for _, pstate := range []string{"$$seen", "$$counts"} {
			suite.Eventually(c.T, fmt.Sprint(module, " has ", n, " in ", pstate), func() bool {
				out, _ := c.try("select", module, pstate, fmt.Sprintf("Key(%d)", n))
				return strings.TrimSpace(out) == "1"
			})
		}
	}
}

func TestRolledBackVersionWritesNothing(t *testing.T) {
	c := startEmptyCluster(t, 1)
	c.run("is running", c.deployArgs("launch", "A", "--threads", "2", "--workers", "2")...)
	c.appendNumbers("A", 1)
	c.expectFailure("rolled back", c.deployArgs("update", "A", "--set", "start=2s")...)
	c.appendNumbers("A", 7, 8)
	c.awaitNumbers("A", 1, 7, 8)
	if out, err := c.try("export", "A", "$$ticks"); err != nil || strings.Contains(out, "path") {
		t.Errorf("the new version has written rows: %v: %s", err, out)
	}
}

func TestRestoreMutualMirrors(t *testing.T) {
	c, dir := startEmptyCluster(t, 1), t.TempDir()
	c.run("is running", c.deployArgs("launch", "A", "--tasks", "1")...)
	c.run("is running", c.deployArgs("launch", "B", "--tasks", "1", "--set", "mirror=A")...)
	c.run("is running", c.deployArgs("update", "A", "--set", "mirror=B")...)
	c.appendNumbers("A", 1)
	c.appendNumbers("B", 2)
	c.backUp("A", dir)
	c.appendNumbers("A", 3, 4) // only the backup of B reflects these
	c.awaitNumbers("B", 1, 3, 4)
	c.backUp("B", dir)

	c = startEmptyCluster(t, 1)
	c.run("restore B next", "restore", "A", "--from", dir)
	c.expectFailure("restore B instead", c.deployArgs("launch", "B")...)
	c.appendNumbers("A", 5, 6) // these get the offsets of 3 and 4
	c.run("is running", "restore", "B", "--from", dir)
	c.awaitNumbers("B", 5, 6)

	c.signal("a", syscall.SIGKILL) // neither module may wait for the other to start
	c.startSingleNode()
	c.appendNumbers("A", 7)
	c.appendNumbers("B", 8)
	c.awaitNumbers("B", 7, 1, 3, 4, 5, 6)
	c.awaitNumbers("A", 8, 2)
}

// The reader is down during the rebuild, and returns when the depot has as many records as before.
func TestMirrorAfterRebuild(t *testing.T) {
	c := startEmptyCluster(t, 3)
	c.run("is running", c.deployArgs("launch", "A", "--tasks", "1", "--replication-factor", "3")...)
	c.start("d")
	c.run("is running", c.deployArgs("launch", "B", "--tasks", "1", "--set", "mirror=A")...)
	c.appendNumbers("A", 1)
	c.signal("c", syscall.SIGTERM)
	c.appendNumbers("A", 2, 3)
	c.awaitNumbers("B", 1, 2, 3)
	for _, node := range []string{"a", "b"} {
		c.signal(node, syscall.SIGTERM)
		for _, dir := range c.directories(node) {
			c.must(os.RemoveAll(dir))
		}
		c.nodes[node] = startNode(t, node, "--data", filepath.Join(c.data, node), "--join", c.nodes["d"].gossip)
	}
	c.start("c")
	c.signal("d", syscall.SIGTERM)
	suite.Eventually(t, "status recommends a rebuild", func() bool {
		out, _ := c.try("status", "A")
		return strings.Contains(out, `run "ramaworkshop rebuild A"`) && c.module("B").Now().Workers[0].State != meta.Serving
	})
	c.run("from its replica on node c", "rebuild", "A", "--yes")
	if out, _ := c.try("status", "A"); strings.Contains(out, "unexpected exit") {
		t.Errorf("the rebuild is shown as a crash:\n%s", out)
	}
	c.appendNumbers("A", 4, 5)
	c.start("d")
	c.awaitNumbers("B", 4, 5, 1, 2, 3)
}

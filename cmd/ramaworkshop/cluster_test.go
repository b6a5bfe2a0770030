//go:build unix

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// learner is a test user who runs commands in a separate workshop folder.
type learner struct {
	*testing.T
	dir       string
	firstPort int      // the first of the ports that are reserved for startCluster
	env       []string // additional environment variables for the learner's commands
	// executable replaces this release's command, if it is set.
	executable string
}

// newLearner returns a learner with a new workshop folder.
//
// The folder's cluster is deleted when the test ends. A separate guard process does this cleanup, so that it happens
// even if the test is killed.
func newLearner(t *testing.T) *learner {
	l := &learner{T: t, dir: filepath.Join(t.TempDir(), "workshop"), firstPort: suite.ReservePorts(t, 3*5)}
	guard := exec.Command("sh", "-c", `read line; exec ramaworkshop --dir "$0" cluster down`, l.dir)
	guard.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	in, err := guard.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := guard.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		in.Close()
		if err := guard.Wait(); err != nil {
			t.Error("the cluster is not removed:", err)
		}
	})
	return l
}

// run runs ramaworkshop with the given arguments, and returns its output. The working directory and HOME are both the
// parent of the learner's folder.
func (l *learner) run(args ...string) (string, error) {
	cmd := exec.CommandContext(l.Context(), cmp.Or(l.executable, "ramaworkshop"), args...)
	cmd.Dir = filepath.Dir(l.dir)
	cmd.Env = append(os.Environ(), "HOME="+cmd.Dir, "RAMAWORKSHOP_CLUSTER=nobody", "RAMAWORKSHOP_NAME=other")
	cmd.Env = append(cmd.Env, l.env...)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// expect runs "ramaworkshop args..." and checks that the output contains want. A "!" prefix on want means that the
// command must fail.
func (l *learner) expect(want string, args ...string) {
	l.Helper()
	want, fails := strings.CutPrefix(want, "!")
	out, err := l.run(append(args, "--dir", l.dir)...)
	if (err != nil) != fails || !strings.Contains(out, want) {
		l.Fatalf("%s prints %q, %v; wanted are the words %q", strings.Join(args, " "), out, err, want)
	}
}

func (l *learner) nodes() []api.Node {
	l.Helper()
	out, err := l.run("nodes", "--json", "--dir", l.dir)
	var nodes []api.Node
	if err != nil || json.Unmarshal([]byte(out), &nodes) != nil {
		l.Fatalf("nodes prints %q, %v", out, err)
	}
	return nodes
}

// pids returns the process ID of each node, or 0 for a node that is not running.
func (l *learner) pids() []int {
	l.Helper()
	c, err := local.At(l.dir)
	if err != nil {
		l.Fatal(err)
	}
	nodes, err := c.Nodes()
	if err != nil {
		l.Fatal(err)
	}
	var out []int
	for _, n := range nodes {
		out = append(out, n.PID)
	}
	return out
}

// isRunning reports whether a process is running. A zombie, which has exited but has not been reaped, does not count.
func isRunning(pid int) bool {
	state, _ := exec.Command("ps", "-o", "stat=", "-p", strconv.Itoa(pid)).Output()
	return len(state) > 0 && state[0] != 'Z'
}

func (l *learner) checkRemoved(pids []int) {
	l.Helper()
	for _, pid := range pids {
		if isRunning(pid) {
			l.Errorf("the process %d is still there", pid)
		}
	}
	if _, err := os.Stat(filepath.Join(l.dir, ".cluster")); !os.IsNotExist(err) {
		l.Error("the folder of the cluster is still there:", err)
	}
}

func TestClusterUpDown(t *testing.T) {
	suite.OnlyMedium(t)
	l := newLearner(t)
	l.expect("has no cluster", "cluster", "down")
	l.expect("!--nodes: expected 1 to 9", "cluster", "up", "--nodes", "0")
	l.expect("node2 ", "cluster", "up", "--nodes", "2")
	if n := l.nodes(); len(n) != 2 || n[0].State != "alive" || n[1].State != "alive" || n[0].Leader == n[1].Leader {
		t.Errorf("the nodes are %+v", n)
	}
	prompt := exec.CommandContext(t.Context(), "ramaworkshop", "repl", "--dir", l.dir)
	prompt.Env, prompt.Stdin = append(os.Environ(), "RAMAWORKSHOP_CLUSTER=localhost:1"), strings.NewReader("c.Modules(ctx)\n")
	if out, err := prompt.CombinedOutput(); err != nil || strings.Contains(string(out), "cannot reach") {
		t.Errorf("repl does not prefer --dir to the environment: %q, %v", out, err)
	}
	inside := func(want string, args ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "ramaworkshop", args...)
		cmd.Dir = filepath.Join(l.dir, "01-overview")
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Errorf("in a folder of the workshop, %s prints %q", strings.Join(args, " "), out)
		}
	}
	inside("No modules are deployed", "modules")
	l.expect("is already running", "cluster", "up")
	before := l.pids()

	// Check that a new node joins the cluster, and a killed node restarts with its data.
	if err := syscall.Kill(before[1], syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	awaitProcessExit(t, before[1])
	l.expect("Nodes started: node2, node3.", "cluster", "up", "--nodes", "3")
	now := l.pids()
	if len(now) != 3 || now[0] != before[0] || now[1] == before[1] || slices.Contains(now, 0) {
		t.Errorf("the processes were %v and are %v", before, now)
	}
	l.expect("Deleted the cluster", "cluster", "down")
	l.checkRemoved(now)
	l.expect("has no cluster", "cluster", "down")
	inside(`has no cluster; start one with "ramaworkshop cluster up"`, "modules", "--dir", l.dir)
}

// TestClusterStop checks that a stopped cluster restarts with its nodes, its modules and their data, even if one of the
// nodes was paused.
func TestClusterStop(t *testing.T) {
	// Skip this test in the default suite. CI still runs it (see .ci/run).
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	l.expect("!has no cluster", "cluster", "stop")
	l.startCluster(3)
	file := filepath.Join(t.TempDir(), "visits.go")
	if err := os.WriteFile(file, []byte(visits), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("is running", "deploy", "--action", "launch", "--source", file, "--tasks", "4", "--threads", "3",
		"--workers", "3")
	for n := 1; n <= 2; n++ {
		l.expect("processed", "append", "Visits", "*visits", `"a"`)
		pids := l.pids()
		if n == 2 {
			l.expect("Paused node2", "cluster", "pause", "node2")
		}
		l.expect("Its data was kept", "cluster", "stop")
		for _, pid := range pids {
			if isRunning(pid) {
				t.Errorf("the process %d is still there", pid)
			}
		}
		l.expect("is already stopped", "cluster", "stop")
		l.expect("is running.\n", "cluster", "up")
		if nodes := l.nodes(); len(nodes) != 3 {
			t.Errorf("the nodes are %+v", nodes)
		}
		l.expect(strconv.Itoa(n)+"\n", "select", "Visits", "$$pages", `Key("a")`)
	}
}

// TestClusterAfterCrash checks recovery from a machine crash. After a crash, the cluster's files still refer to dead
// processes.
func TestClusterAfterCrash(t *testing.T) {
	suite.OnlyMedium(t)
	l := newLearner(t)
	l.expect("node1 ", "cluster", "up", "--nodes", "1")
	pids := l.pids()
	if err := syscall.Kill(pids[0], syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	awaitProcessExit(t, pids[0])
	l.expect(`!start it with "ramaworkshop cluster up"`, "nodes")
	l.expect("node1 ", "cluster", "up")
	pids = append(pids, l.pids()...)

	// Delete the cluster's files while its nodes are running.
	removeLive(t, filepath.Join(l.dir, ".cluster"))
	l.expect("node1 ", "cluster", "up", "--nodes", "1")
	now := l.pids()
	if isRunning(pids[1]) || now[0] == pids[1] {
		t.Error("the node without files goes on")
	}
	removeLive(t, filepath.Join(l.dir, ".cluster"))
	l.expect("", "cluster", "down") // any output is valid, because the node may already have exited
	l.checkRemoved(append(pids, now...))
}

// TestClusterMoved checks the cluster commands in a workshop folder that was moved or copied. Such a folder still
// contains the cluster files of the original folder.
func TestClusterMoved(t *testing.T) {
	suite.OnlyMedium(t)
	l := newLearner(t)
	l.expect("and keep their data", "cluster", "up", "--nodes", "1")
	pids := l.pids()
	oldDir := l.dir
	l.dir += " of mine"
	if err := os.CopyFS(l.dir, os.DirFS(oldDir)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []string{"nodes", "cluster up"} {
		l.expect("!was copied or moved", strings.Fields(c)...)
	}
	l.expect("Deleted the cluster", "cluster", "down")
	if !isRunning(pids[0]) {
		t.Error("the cluster of the other folder has ended")
	}
	removeLive(t, l.dir)
	if err := os.Rename(oldDir, l.dir); err != nil {
		t.Fatal(err)
	}
	l.expect("Deleted the cluster", "cluster", "down")
	l.checkRemoved(pids)
}

const words = `package words

import . "github.com/ramaworkshop/ramaworkshop/rama"
import "github.com/ramaworkshop/ramaworkshop/rama/ops"

var Words = Module("Words", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", Random)
	s := topologies.Stream("count")
	s.DeclarePState("$$counts", MapSchema(String, Long))
	s.Source("*words", "*word",
		HashPartition("*word"),
		LocalTransform("$$counts", Key("*word"), NilToVal(0), Term(ops.Inc)),
	)
})
`

// TestClusterFaults kills, restarts, pauses and resumes a node that runs a worker.
func TestClusterFaults(t *testing.T) {
	t.Parallel()
	l := newLearner(t)
	l.expect("!has no cluster", "cluster", "kill", "node1")
	l.startCluster(1)
	source := filepath.Join(t.TempDir(), "words.go")
	if err := os.WriteFile(source, []byte(words), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("Module Words is running", "deploy", "--action", "launch", "--source", source)
	l.expect("processed", "append", "Words", "*words", `"hello"`)

	l.expect("!did you mean node1?", "cluster", "kill", "node2")
	l.expect("!is already running", "cluster", "start", "node1")
	l.expect("Killed node1", "cluster", "kill", "node1")
	l.expect("!is not running", "cluster", "kill", "node1")
	l.expect("!is not running", "cluster", "pause", "node1")
	l.expect("Started node1", "cluster", "start", "node1")
	l.expect("processed", "append", "Words", "*words", `"hello"`)
	l.expect("2", "select", "Words", "$$counts", `Key("hello")`)

	// Check that scaling fails while the workers' data directory is missing, and that the module recovers once the
	// directory is restored.
	modules := filepath.Join(l.dir, ".cluster", "node1", "modules")
	l.expect("Killed node1", "cluster", "kill", "node1")
	if err := os.Rename(modules, modules+"-away"); err != nil {
		t.Fatal(err)
	}
	l.expect("Started node1", "cluster", "start", "node1")
	l.expect("!restore the directory, or destroy the module", "scale", "--module", "Words", "--threads", "2")
	if err := errors.Join(os.RemoveAll(modules), os.Rename(modules+"-away", modules)); err != nil {
		t.Fatal(err)
	}
	l.expect("processed", "append", "Words", "*words", `"hello"`)
	l.expect("3", "select", "Words", "$$counts", `Key("hello")`)

	l.expect("!is not paused", "cluster", "resume", "node1")
	l.expect("Paused node1", "cluster", "pause", "node1")
	l.expect("!cluster resume node1", "nodes")
	l.expect("!cluster resume node1", "cluster", "start", "node1")
	l.expect("Resumed node1", "cluster", "resume", "node1")
	l.expect("processed", "append", "Words", "*words", `"hello"`)

	l.expect("Node node1 is running", "cluster", "logs", "node1")
	logs, err := l.run("cluster", "logs", "node1", "--dir", l.dir)
	if err != nil || !regexp.MustCompile(`Words-0\.log\n\d{4}-\S+Z -- `).MatchString(logs) {
		t.Errorf("the worker's log is missing: %q, %v", logs, err)
	}
	l.expect("Paused node1", "cluster", "pause", "node1")
	pids := l.pids()

	// Check that a node fails to start if its data directory has been replaced with a regular file.
	//
	// The node added here uses the default ports. That is safe, because all other parallel tests use reserved ports.
	l.expect("Nodes started: node2.", "cluster", "up", "--nodes", "2")
	l.expect("Killed node2", "cluster", "kill", "node2")
	data := filepath.Join(l.dir, ".cluster", "node2")
	removeLive(t, data)
	if err := os.WriteFile(data, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("!node2 exited during startup. Its output was:\n  ramaworkshop: open storage", "cluster", "start", "node2")
	l.expect("Deleted the cluster", "cluster", "down")
	l.checkRemoved(pids)
}

// TestClusterLostWorker kills one node, and checks that commands still show the data of the surviving workers.
func TestClusterLostWorker(t *testing.T) {
	// Skip this test in the default suite. CI still runs it (see .ci/run).
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	// Use three nodes. With two, the surviving node would have no quorum to declare the other node lost.
	l.startCluster(3)
	source := filepath.Join(t.TempDir(), "words.go")
	if err := os.WriteFile(source, []byte(words), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("Module Words is running", "deploy", "--action", "launch", "--source", source, "--tasks", "2",
		"--threads", "2", "--workers", "2")
	l.expect("0          0      0\n1          0      0\n", "depot", "Words", "*words")
	l.expect("Killed node2", "cluster", "kill", "node2")
	l.expect("!1          -      -  the worker did not respond within 5s\n"+
		"ramaworkshop: could not get the offsets of some partitions (1 out of 2 partitions)",
		"depot", "Words", "*words")
	l.expect(`!"end": 0,`+"\n"+`    "silent": "the worker did not respond`, "depot", "Words", "*words", "--json")
	l.expect("*words    Random", "status", "Words")
	l.expectEventually("Worker 1 on node2 is lost", "status", "Words")
}

// TestClusterPartition checks that both sides of a network partition keep running and report each other as gone. After
// the partition heals, they must form one cluster again.
func TestClusterPartition(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(3)
	address := l.nodes()[2].Address
	awaitStates := func(what, states string, flags ...string) {
		t.Helper()
		var got, leads string
		if !eventually(func() bool {
			var nodes []api.Node
			out, err := l.run(append([]string{"nodes", "--json", "--dir", l.dir}, flags...)...)
			if err != nil || json.Unmarshal([]byte(out), &nodes) != nil {
				t.Fatalf("nodes prints %q, %v", out, err)
			}
			got, leads = "", " without a leader"
			for _, n := range nodes {
				got += " " + n.State
				if n.Leader {
					leads = " with a leader"
				}
			}
			return got+leads == " "+states
		}) {
			t.Fatalf("not in %v: %s; the nodes are%s%s", waitLimit, what, got, leads)
		}
	}
	l.expect("!is not partitioned", "cluster", "heal", "node3")
	l.expect("Partitioned node3", "cluster", "partition", "node3")
	l.expect("!already partitioned", "cluster", "partition", "node3")
	l.expect("!cluster heal node3", "cluster", "start", "node3")
	awaitStates("the others go on without it", "alive alive failed with a leader")
	awaitStates("it is alone", "failed failed alive without a leader", "--cluster", address)
	l.expect("is already running", "cluster", "up")
	l.expect("Reconnected node3", "cluster", "heal", "node3")
	awaitStates("they are together again", "alive alive alive with a leader")
	awaitStates("it knows that, too", "alive alive alive with a leader", "--cluster", address)
}

// removeLive removes a directory of a running node. It retries, because the node may create files there at any time.
func removeLive(t *testing.T, dir string) {
	t.Helper()
	suite.Eventually(t, dir+" is removed", func() bool { return os.RemoveAll(dir) == nil })
}

//go:build unix

package main

import (
	"bufio"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// These tests follow the procedures in docs/cluster/maintenance.md.

// startWordsCluster starts three nodes, launches the module Words with the given number of workers, and appends one
// word.
func startWordsCluster(t *testing.T, workers string) (l *learner, source string) {
	t.Parallel()
	l = newLearner(t)
	l.startCluster(3)
	source = filepath.Join(t.TempDir(), "words.go")
	if err := os.WriteFile(source, []byte(words), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("Words is running", "deploy", "--action", "launch", "--source", source, "--threads", "3",
		"--workers", workers)
	l.expect("processed", "append", "Words", "*words", `"a"`)
	return l, source
}

func (l *learner) dataOf(node string) string { return filepath.Join(l.dir, ".cluster", node) }

func (l *learner) loseDisk(node string) {
	l.Helper()
	l.expect("Killed ", "cluster", "kill", node)
	if err := os.RemoveAll(l.dataOf(node)); err != nil {
		l.Fatal(err)
	}
}

// awaitVoters waits until the cluster consists of exactly the named nodes, and all of them are live voters.
func (l *learner) awaitVoters(names ...string) {
	l.Helper()
	if !eventually(func() bool {
		return slices.EqualFunc(l.nodes(), names, func(n api.Node, name string) bool {
			return n.Name == name && n.State == "alive" && n.Voter
		})
	}) {
		l.Fatalf("the nodes are %+v, want the voters %v", l.nodes(), names)
	}
}

func TestReplaceDisk(t *testing.T) {
	suite.OnlyLong(t)
	l, source := startWordsCluster(t, "3")
	l.loseDisk("node3")
	l.expect("Started node3", "cluster", "start", "node3")
	l.expectEventually("destroy the module", "status", "Words")
	l.awaitVoters("node1", "node2", "node3")
	l.expect("deleted its data", "destroy", "Words")
	l.expect("Words is running", "deploy", "--action", "launch", "--source", source, "--threads", "3", "--workers", "3")
	l.expect("processed", "append", "Words", "*words", `"a"`)
	l.expect("1\n", "select", "Words", "$$counts", `Key("a")`)
}

func TestRemoveNode(t *testing.T) {
	suite.OnlyMedium(t)
	l, _ := startWordsCluster(t, "3")
	l.expect("!the nodes are node1, node2, node3", "node", "drain", "node9")
	l.expect("!node3 is running", "node", "remove", "node3")
	l.expect("Words now runs on node1, node2.\nNode node3 is drained", "node", "drain", "node3")
	l.expect("processed", "append", "Words", "*words", `"a"`)
	if err := syscall.Kill(l.pids()[2], syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	l.expectEventually("Node node3 was removed.\n", "node", "remove", "node3")
	l.awaitVoters("node1", "node2")
	l.expect("2\n", "select", "Words", "$$counts", `Key("a")`)
	if !suite.Long() {
		return
	}
	l.expect("Words now runs on node1.", "node", "drain", "node2")
	l.expect("!no other node can take", "node", "drain", "node1")
	l.expect("accepts new workers", "node", "drain", "--undo", "node2")
	l.expect("Words now runs on node2.", "node", "drain", "node1")
	l.expect("2\n", "select", "Words", "$$counts", `Key("a")`)
}

func TestRecoverQuorum(t *testing.T) {
	suite.OnlyLong(t)
	l, _ := startWordsCluster(t, "1")
	l.loseDisk("node2")
	l.loseDisk("node3")
	recovery := []string{"node", "recover", "--data", l.dataOf("node1")}
	l.expect("!in use by a running node: stop the node first", recovery...)
	l.expect("!is not a node's data directory", "node", "recover", "--data", l.dir)

	// Check that the worker restarts and that clients find it, even without a quorum.
	l.expect("Killed node1", "cluster", "kill", "node1")
	l.expect("Started node1", "cluster", "start", "node1")
	l.expect("processed", "append", "Words", "*words", `"a"`)
	l.expectEventually("there is no leader", "cluster", "logs", "node1")

	l.expect("Its data was kept", "cluster", "stop")
	l.expect("!What may be lost", recovery...)
	l.expect("!nothing was changed", recovery...)
	l.expect("node1 is now the only conductor", append(recovery, "--yes")...)
	l.expect("Started node1", "cluster", "start", "node1")
	l.awaitVoters("node1")
	l.expect("2\n", "select", "Words", "$$counts", `Key("a")`)
	l.expect("Nodes started: node2, node3.", "cluster", "up")
	l.awaitVoters("node1", "node2", "node3")
	l.expect("3 workers", "scale", "--module", "Words", "--workers", "3")
	l.expect("2\n", "select", "Words", "$$counts", `Key("a")`)
}

// TestServeSurvivesClosedOutput checks that a node does not crash when it logs to a closed pipe.
func TestServeSurvivesClosedOutput(t *testing.T) {
	t.Parallel()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "ramaworkshop", "serve", "--data", t.TempDir(), "--bind", "127.0.0.1:0",
		"--rpc", "127.0.0.1:0", "--http", "127.0.0.1:0")
	cmd.Stdout, cmd.Stderr = w, w
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	w.Close()
	for lines := bufio.NewScanner(r); lines.Scan() && !strings.Contains(lines.Text(), "ramaworkshop nodes"); {
	}
	r.Close()
	// SIGTERM makes the node write a log message to the pipe, which no longer has a reader. The node must still shut
	// down gracefully.
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Error("the node has not shut down gracefully:", err)
	}
}

// TestWorkersOutliveUpgrade replaces the executable of a running node. The node must keep starting its workers from the
// old executable.
func TestWorkersOutliveUpgrade(t *testing.T) {
	suite.OnlyLong(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can start a deleted program")
	}
	dir := t.TempDir()
	program, source := filepath.Join(dir, "ramaworkshop"), filepath.Join(dir, "words.go")
	installed, err := exec.LookPath("ramaworkshop")
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("cp", installed, program).CombinedOutput(); err != nil {
		t.Fatalf("%s%v", out, err)
	}
	path := os.Getenv("PATH")
	t.Setenv("PATH", dir+":"+path)
	node := startNode(t, "node1")
	t.Setenv("PATH", path)
	err = errors.Join(os.Remove(program), os.WriteFile(program, []byte("#!/bin/sh\nexit 1\n"), 0o700),
		os.WriteFile(source, []byte(words), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	if out, err := node.command(t, "deploy", "--action", "launch", "--source", source).CombinedOutput(); err != nil {
		t.Errorf("%s%v", out, err)
	}
}

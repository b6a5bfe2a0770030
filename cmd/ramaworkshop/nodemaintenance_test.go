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

// withWords starts three nodes, launches the module Words with the given number of workers, and appends one word.
func withWords(t *testing.T, workers string) (l *learner, source string) {
	t.Parallel()
	l = newLearner(t)
	l.up(3)
	source = filepath.Join(t.TempDir(), "words.go")
	if err := os.WriteFile(source, []byte(words), 0o600); err != nil {
		t.Fatal(err)
	}
	l.sees("Words is running", "deploy", "--action", "launch", "--source", source, "--threads", "3", "--workers", workers)
	l.sees("processed", "append", "Words", "*words", `"a"`)
	return l, source
}

func (l *learner) dataOf(node string) string { return filepath.Join(l.dir, ".cluster", node) }

func (l *learner) loseDisk(node string) {
	l.Helper()
	l.sees("Killed ", "cluster", "kill", node)
	if err := os.RemoveAll(l.dataOf(node)); err != nil {
		l.Fatal(err)
	}
}

// hasVoters waits until the cluster consists of exactly the named nodes, and all of them are live voters.
func (l *learner) hasVoters(names ...string) {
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
	l, source := withWords(t, "3")
	l.loseDisk("node3")
	l.sees("Started node3", "cluster", "start", "node3")
	l.seesSoon("destroy the module", "status", "Words")
	l.hasVoters("node1", "node2", "node3")
	l.sees("deleted its data", "destroy", "Words")
	l.sees("Words is running", "deploy", "--action", "launch", "--source", source, "--threads", "3", "--workers", "3")
	l.sees("processed", "append", "Words", "*words", `"a"`)
	l.sees("1\n", "select", "Words", "$$counts", `Key("a")`)
}

func TestRemoveNode(t *testing.T) {
	l, _ := withWords(t, "3")
	l.sees("!the nodes are node1, node2, node3", "node", "drain", "node9")
	l.sees("!node3 is running", "node", "remove", "node3")
	l.sees("Words now runs on node1, node2.\nNode node3 is drained", "node", "drain", "node3")
	l.sees("processed", "append", "Words", "*words", `"a"`)
	if err := syscall.Kill(l.pids()[2], syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	l.seesSoon("Node node3 was removed.\n", "node", "remove", "node3")
	l.hasVoters("node1", "node2")
	l.sees("2\n", "select", "Words", "$$counts", `Key("a")`)
	if !suite.Long() {
		return
	}
	l.sees("Words now runs on node1.", "node", "drain", "node2")
	l.sees("!no other node can take", "node", "drain", "node1")
	l.sees("accepts new workers", "node", "drain", "--undo", "node2")
	l.sees("Words now runs on node2.", "node", "drain", "node1")
	l.sees("2\n", "select", "Words", "$$counts", `Key("a")`)
}

func TestRecoverQuorum(t *testing.T) {
	suite.OnlyLong(t)
	l, _ := withWords(t, "1")
	l.loseDisk("node2")
	l.loseDisk("node3")
	recovery := []string{"node", "recover", "--data", l.dataOf("node1")}
	l.sees("!in use by a running node: stop the node first", recovery...)
	l.sees("!is not a node's data directory", "node", "recover", "--data", l.dir)

	// Check that the worker restarts and that clients find it, even without a quorum.
	l.sees("Killed node1", "cluster", "kill", "node1")
	l.sees("Started node1", "cluster", "start", "node1")
	l.sees("processed", "append", "Words", "*words", `"a"`)
	l.seesSoon("there is no leader", "cluster", "logs", "node1")

	l.sees("Its data was kept", "cluster", "stop")
	l.sees("!What may be lost", recovery...)
	l.sees("!nothing was changed", recovery...)
	l.sees("node1 is now the only conductor", append(recovery, "--yes")...)
	l.sees("Started node1", "cluster", "start", "node1")
	l.hasVoters("node1")
	l.sees("2\n", "select", "Words", "$$counts", `Key("a")`)
	l.sees("Nodes started: node2, node3.", "cluster", "up")
	l.hasVoters("node1", "node2", "node3")
	l.sees("3 workers", "scale", "--module", "Words", "--workers", "3")
	l.sees("2\n", "select", "Words", "$$counts", `Key("a")`)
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
	// Send SIGTERM, which makes the node write to its log.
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

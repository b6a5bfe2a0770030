//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// startCluster starts a new cluster on ports that are reserved for the test. There are enough ports for five nodes.
//
// Parallel tests must use this method to create a cluster. A plain "cluster up" takes the first free ports, which may
// belong to a stopped or starting node of another test. The two clusters would then contact each other's nodes.
func (l *learner) startCluster(nodes int) {
	l.Helper()
	if _, err := workshop.Open(l.dir); err != nil {
		l.Fatal(err)
	}
	c, err := local.At(l.dir)
	if err != nil {
		l.Fatal(err)
	}
	var planned []local.Node
	for i := range nodes {
		at := func(n int) string { return fmt.Sprint("127.0.0.1:", l.firstPort+3*i+n) }
		planned = append(planned, local.Node{Name: fmt.Sprint("node", i+1), Bind: at(0), RPC: at(1), HTTP: at(2), Expect: nodes})
	}
	dir := filepath.Join(c.Folder(), ".cluster")
	b, err := json.Marshal(map[string]any{"dir": dir, "nodes": planned})
	if err == nil {
		err = os.Mkdir(dir, 0o755)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "cluster.json"), b, 0o644)
	}
	if err != nil {
		l.Fatal(err)
	}
	l.expect(fmt.Sprintf("node%d ", nodes), "cluster", "up", "--nodes", strconv.Itoa(nodes))
}

// expectEventually repeats a command until its output contains want.
func (l *learner) expectEventually(want string, args ...string) {
	l.Helper()
	var out string
	if !eventually(func() bool {
		out, _ = l.run(append(args, "--dir", l.dir)...)
		return strings.Contains(out, want)
	}) {
		l.Fatalf("%s prints %q; wanted are the words %q", strings.Join(args, " "), out, want)
	}
}

// awaitProcessExit waits until a process that was killed is gone.
func awaitProcessExit(t *testing.T, pid int) {
	t.Helper()
	if !eventually(func() bool { return !isRunning(pid) }) {
		t.Fatalf("the process %d does not exit", pid)
	}
}

//go:build unix

package local

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

const storeVariable = "TEST_STORE"

// TestMain turns the process into a stand-in for a node if storeVariable is set. The stand-in keeps a store open until
// its input ends.
func TestMain(m *testing.M) {
	if dir := os.Getenv(storeVariable); dir != "" {
		db, err := storage.Open(storage.Options{Dir: dir})
		fmt.Println(err)
		io.Copy(io.Discard, os.Stdin)
		db.Close()
		return
	}
	m.Run()
}

// clusterWithNode creates a cluster whose stand-in node was started under a second path of the cluster's directory.
func clusterWithNode(t *testing.T) (c *Cluster, pid int) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c, err := At(t.TempDir())
	check(err)
	alias := filepath.Join(t.TempDir(), "alias")
	check(os.Mkdir(c.dir, 0o755))
	check(os.Symlink(c.dir, alias))
	check(c.write(&clusterFile{Dir: alias, Nodes: []*Node{{Name: "node1"}}}))
	node := exec.Command(os.Args[0], append(nodeArgs(alias, "node1"), "--bind=")...)
	node.Env = append(os.Environ(), storeVariable+"="+c.DataDir("node1"))
	in, err := node.StdinPipe()
	check(err)
	out, err := node.StdoutPipe()
	check(err)
	check(node.Start())
	t.Cleanup(func() { in.Close(); node.Wait() })
	if line, _ := bufio.NewReader(out).ReadString('\n'); line != "<nil>\n" {
		t.Fatalf("the node printed %q", line)
	}
	return c, node.Process.Pid
}

func TestTwoPathsToOneCluster(t *testing.T) {
	c, pid := clusterWithNode(t)
	if nodes, err := c.Nodes(); err != nil || nodes[0].PID != pid {
		t.Fatalf("the node was not recognized: %v", err)
	}
	if _, err := c.Down(t.Context()); err != nil {
		t.Fatal(err)
	}
	if all, err := processes(); err != nil || all.has(pid) {
		t.Errorf("the node is still running (%v)", err)
	}
}

func TestDownKeepsDataOfRunningNode(t *testing.T) {
	c, pid := clusterWithNode(t)
	// Without the recorded path, the node cannot be found in the process listing.
	if err := os.WriteFile(c.path("cluster.json"), []byte("{"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Down(t.Context()); err == nil || !strings.Contains(err.Error(), fmt.Sprint("process ", pid)) {
		t.Errorf("got %v, want an error that names process %d", err, pid)
	}
	if _, err := os.Stat(c.path("node1/LOCK")); err != nil {
		t.Error(err)
	}
}

func TestDirectoryIgnoresItself(t *testing.T) {
	c, _ := clusterWithNode(t)
	ignored := func(when string, err error) {
		t.Helper()
		if b, _ := os.ReadFile(c.path(ignoreFile)); err != nil || !strings.HasSuffix(string(b), "\n*\n") {
			t.Fatalf("%s: the rules are %q, and the error is %v", when, b, err)
		}
	}
	_, err := c.Nodes()
	ignored("a running cluster of an earlier release", err)
	c, _ = At(t.TempDir())
	for _, when := range []string{"a new cluster", "after an interrupted removal"} {
		ignored(when, c.Create(t.Context(), []string{"node1"}))
		os.Remove(c.path("cluster.json"))
	}
	if _, err := c.Down(t.Context()); err != nil {
		t.Error(err)
	}
}

package local

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestPorts checks that occupied ports are skipped. If every port in the range is occupied, the error must name the
// range.
func TestPorts(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	port := l.Addr().(*net.TCPAddr).Port
	_, err = findFreeAddress(port, 1, false, nil)
	if err == nil || !strings.Contains(err.Error(), "on 127.0.0.1 are in use") {
		t.Error("a port that is taken is given:", err)
	}
	a, err := findFreeAddress(port, 50, true, nil)
	if err != nil || a == l.Addr().String() {
		t.Fatal(a, err)
	}
	if b, err := findFreeAddress(port, 50, true, map[string]bool{a: true}); err != nil || b == a {
		t.Error("two nodes have the address", a, err)
	}
}

// TestWhoseProcess checks how a cluster recognizes its own processes: by the cluster's directory in their command
// lines, and not by their PIDs.
func TestWhoseProcess(t *testing.T) {
	all := table{
		{pid: 1, args: "init"},
		{pid: 2, parent: 1, args: "ramaworkshop serve --name=node1 --data=/a b/.cluster/node1 --bind=127.0.0.1:1"},
		{pid: 3, parent: 1, args: "ramaworkshop serve --name=node1 --data=/a b/.cluster/node1/.cluster/node1 --bind=x"},
		{pid: 4, parent: 1, args: "vi /a b/.cluster/node1 --name=node1"},
		{pid: 5, parent: 2, args: "ramaworkshop cluster-worker"},
		{pid: 6, parent: 5, args: "ramaworkshop"},
	}
	if p := all.node("/a b/.cluster", "node1"); p == nil || p.pid != 2 {
		t.Error("node1 is", p)
	}
	if p := all.node("/a b/.cluster", "node2"); p != nil {
		t.Error("node2 is", p)
	}
	if p := all.nodes("/a b/.cluster"); len(p) != 1 || p[0].pid != 2 {
		t.Error("the nodes are", p)
	}
	if f := all.subtree(2); len(f) != 3 {
		t.Error("its family is", f)
	}
}

// TestFollow checks that logFollower behaves like "tail -f": it prints the end of each file and then any new lines,
// with file names as headings.
func TestFollow(t *testing.T) {
	dir := t.TempDir()
	a, b := filepath.Join(dir, "a"), filepath.Join(dir, "b")
	put := func(file, text string, how int) {
		t.Helper()
		f, err := os.OpenFile(file, os.O_CREATE|os.O_WRONLY|how, 0o600)
		if err == nil {
			_, err = f.WriteString(text)
		}
		if err := errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
	}
	var out strings.Builder
	f := &logFollower{w: &out, offsets: map[string]int64{}}
	expectOutput := func(want string) {
		t.Helper()
		for _, file := range []string{a, b} {
			if err := f.printNew(file); err != nil {
				t.Fatal(err)
			}
		}
		if got := strings.ReplaceAll(out.String(), dir, ""); got != want {
			t.Errorf("it sees %.200q, not %.200q", got, want)
		}
		out.Reset()
	}
	put(a, strings.Repeat("a long past\n", initialTailBytes), os.O_APPEND)
	last := strings.Repeat("a long past\n", initialTailBytes/len("a long past\n"))
	expectOutput("== /a\n" + last)
	expectOutput("")
	put(b, "one\n", os.O_APPEND)
	expectOutput("\n== /b\none\n")
	put(b, "two\n", os.O_APPEND)
	expectOutput("two\n")
	put(a, "anew\n", os.O_TRUNC)
	expectOutput("\n== /a\nanew\n")
}

func TestCreateDirRefusesOtherFiles(t *testing.T) {
	c := &Cluster{dir: t.TempDir()}
	for _, name := range []string{"cluster.json.new", "notes.txt"} {
		if err := os.WriteFile(c.path(name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.createDir(t.Context()); err == nil || !strings.Contains(err.Error(), "contains other files") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestPreferredNodeListens(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	address := l.Addr().String()
	ready, cut := &Node{PID: 1, RPC: address}, &Node{PID: 2, RPC: address, Cut: true}
	paused, stopped := &Node{PID: 3, RPC: address, Paused: true}, &Node{RPC: address}
	starting := &Node{PID: 4, RPC: "127.0.0.1:0"} // nothing can listen on port 0
	check := func(want *Node, nodes ...*Node) {
		t.Helper()
		if got := preferredNode(nodes, suite.Patience); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	check(ready, starting, paused, stopped, cut, ready)
	check(cut, starting, cut)
	check(starting, paused, starting)
	check(nil, paused, stopped)
}

//go:build unix

package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// nodeProcess is a running "ramaworkshop serve" process. It listens on free ports of 127.0.0.1.
type nodeProcess struct {
	cmd             *exec.Cmd
	file            string // the file that receives the node's output
	address, gossip string
}

func (s *nodeProcess) output() string {
	b, _ := os.ReadFile(s.file)
	return string(b)
}

func startNode(t *testing.T, name string, flags ...string) *nodeProcess {
	t.Helper()
	data := filepath.Join(t.TempDir(), name)
	if at := slices.Index(flags, "--data"); at >= 0 {
		data = flags[at+1]
	}
	// With port 0, a restarted node takes its previous ports. The first start in a new directory
	// therefore gets reserved ports.
	bind, rpc := "127.0.0.1:0", "127.0.0.1:0"
	if _, err := os.Stat(data); err != nil {
		bind, rpc = suite.ReserveAddress(t), suite.ReserveAddress(t)
	}
	args := append([]string{"serve", "--name", name, "--data", data, "--bind", bind, "--rpc", rpc, "--http", "127.0.0.1:0"},
		flags...)
	s := &nodeProcess{cmd: exec.CommandContext(t.Context(), "ramaworkshop", args...),
		file: filepath.Join(t.TempDir(), "said")}
	f, err := os.Create(s.file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	s.cmd.Stdout, s.cmd.Stderr = f, f
	if err := s.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = s.cmd.Process.Kill()
		_ = s.cmd.Wait()
	})
	for end := time.Now().Add(waitLimit); !strings.Contains(s.output(), "In another terminal, run"); {
		if time.Now().After(end) {
			t.Fatalf("%s says %q", name, s.output())
		}
		time.Sleep(10 * time.Millisecond)
	}
	find := func(what string) string {
		m := regexp.MustCompile(`(\S+:\d+) +` + what).FindStringSubmatch(s.output())
		if m == nil {
			t.Fatalf("%s says %q", name, s.output())
		}
		return m[1]
	}
	s.address, s.gossip = find("RPC"), find("gossip")
	return s
}

func (s *nodeProcess) nodes(t *testing.T) []api.Node {
	t.Helper()
	out, err := exec.Command("ramaworkshop", "nodes", "--json", "--cluster", s.address).Output()
	var nodes []api.Node
	if err != nil || json.Unmarshal(out, &nodes) != nil {
		t.Fatalf("nodes prints %q, %v", out, err)
	}
	return nodes
}

// TestServe checks that three processes form a cluster, and that the node list distinguishes a killed node from a node
// that shut down gracefully.
func TestServe(t *testing.T) {
	suite.OnlyMedium(t)
	dir := filepath.Join(t.TempDir(), "tls")
	if out, err := exec.Command("ramaworkshop", "tls", "init", "--tls-dir", dir).CombinedOutput(); err != nil {
		t.Fatalf("%s %v", out, err)
	}
	t.Setenv("RAMAWORKSHOP_TLS_DIR", dir)
	t.Setenv("RAMAWORKSHOP_BOOTSTRAP_EXPECT", "3")
	first := startNode(t, "node1")
	all := []*nodeProcess{first, startNode(t, "node2", "--join", first.gossip),
		startNode(t, "node3", "--join", first.gossip)}

	await := func(what string, ok func(nodes []api.Node) bool) {
		t.Helper()
		for end := time.Now().Add(waitLimit); !ok(first.nodes(t)); time.Sleep(50 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("timed out: %s; there are %+v\n%s", what, first.nodes(t), first.output())
			}
		}
	}
	await("three nodes have a leader", func(nodes []api.Node) bool {
		return len(nodes) == 3 && (nodes[0].Leader || nodes[1].Leader || nodes[2].Leader)
	})
	if out, err := exec.Command("ramaworkshop", "modules", "--cluster", all[2].address).CombinedOutput(); err != nil ||
		string(out) != "No modules are deployed.\n" {
		t.Errorf("modules prints %q, %v", out, err)
	}

	if err := all[1].cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := all[1].cmd.Wait(); err != nil {
		t.Errorf("a node that is told to end says %q, %v", all[1].output(), err)
	}
	out, err := exec.Command("ramaworkshop", "nodes", "--cluster", all[1].address).CombinedOutput()
	if err == nil || !strings.Contains(string(out), `Start a node with "ramaworkshop serve"`) {
		t.Errorf("asked when it has ended, it says %q, %v", out, err)
	}
	await("it has left", func(nodes []api.Node) bool { return nodes[1].State == "left" })
	if err := all[2].cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	await("the other is gone", func(nodes []api.Node) bool { return nodes[2].State == "failed" })

	key, err := os.ReadFile(filepath.Join(dir, "gossip.key"))
	if err != nil || strings.Contains(first.output()+all[1].output()+all[2].output(), strings.TrimSpace(string(key))) {
		t.Error("the key of gossip is told", err)
	}
}

func TestOperatingNamesFlags(t *testing.T) {
	text, err := os.ReadFile("../../docs/cluster/setup.md")
	if err != nil {
		t.Fatal(err)
	}
	newServe().Flags().VisitAll(func(f *pflag.Flag) {
		if !strings.Contains(string(text), "`--"+f.Name+"`") {
			t.Errorf("docs/cluster/setup.md does not tell of --%s", f.Name)
		}
	})
}

//go:build unix

package node

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// The tests in this file check that a configuration error is reported by the misconfigured node, and does not affect
// the other nodes.

func TestRefusedAtOnce(t *testing.T) {
	t.Parallel()
	cfg := config(t, "node1")
	n := open(t, cfg)
	f := func(want string, change func(*Config)) {
		t.Helper()
		c := config(t, "node2")
		change(&c)
		other, err := Open(c)
		if err == nil {
			other.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	// The address is taken, so the error must explain how to start a second node.
	f("--name node2", func(c *Config) { c.RPC = n.Address() })
	f("--name node2", func(c *Config) { c.Bind = n.Gossip() })
	f("is in use by another node", func(c *Config) { c.Name, c.Data = "node1", cfg.Data })
	f("letters, digits", func(c *Config) { c.Name = "my node" })
	f("conductor or supervisor", func(c *Config) { c.Roles = []string{"boss"} })
	f("1 to 5", func(c *Config) { c.Expect = 9 })
	f("HOST:PORT", func(c *Config) { c.Join = []string{"localhost"} })
	f("HOST:PORT", func(c *Config) { c.Bind = "7946" })
	f("an IP address", func(c *Config) { c.RPC = "example.org:1973" })
	f("tls init", func(c *Config) { c.TLSDir = filepath.Join(t.TempDir(), "nothing") })
	f("base64", func(c *Config) { c.Encrypt = "secret" })
	// A node without certificates must reject an externally reachable address, before it starts to listen there.
	f("tls init", func(c *Config) { c.Bind = "0.0.0.0:0" })
	f("tls init", func(c *Config) { c.RPC = ":0" })
	f("tls init", func(c *Config) { c.HTTP = "0.0.0.0:0" })
	f("tls init", func(c *Config) { c.HTTP = "https://127.0.0.1:0" })

	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	f("belongs to node node1", func(c *Config) { c.Data = cfg.Data })
}

// awaitFailure waits for a node to fail with the expected error.
func awaitFailure(t *testing.T, n *Node, want string) {
	t.Helper()
	select {
	case <-n.Failed():
	case <-time.After(2 * time.Minute):
	}
	if err := n.Err(); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("want %q, got %v", want, err)
	}
}

func TestRefusedByOthers(t *testing.T) {
	t.Parallel()
	first := open(t, config(t, "node1"))
	suite.Eventually(t, "it has a cluster", func() bool { return first.data.identity().Cluster != "" })

	namesake := config(t, "node1")
	namesake.Join = []string{first.Gossip()}
	awaitFailure(t, open(t, namesake), "the name node1 is already used")

	stranger := config(t, "node2")
	n := open(t, stranger)
	suite.Eventually(t, "it has a cluster of its own", func() bool { return n.data.identity().Cluster != "" })
	n.Close()
	stranger.Join = []string{first.Gossip()}
	awaitFailure(t, open(t, stranger), "another cluster")

	if first.Err() != nil || len(first.members.all()) != 1 {
		t.Errorf("the first node has changed: %v, %+v", first.Err(), first.members.all())
	}
}

func TestWrongKey(t *testing.T) {
	t.Parallel()
	var dirs []string
	for _, name := range []string{"a", "b"} {
		dirs = append(dirs, filepath.Join(t.TempDir(), name))
		if _, err := certs.Create(dirs[len(dirs)-1]); err != nil {
			t.Fatal(err)
		}
	}
	with := func(name, dir string) *Node {
		c := config(t, name)
		c.TLSDir = dir
		return open(t, c)
	}
	first := with("node1", dirs[0])
	second := with("node2", dirs[1])
	var refusal *joinRefusal
	if err := second.members.join(first.Gossip()); err == nil || errors.As(err, &refusal) ||
		!strings.Contains(err.Error(), "the same gossip key") {
		t.Error("with another key:", err)
	}
	key, _ := os.ReadFile(filepath.Join(dirs[1], certs.GossipKey))
	if err := second.members.join(first.Gossip()); strings.Contains(err.Error(), strings.TrimSpace(string(key))) {
		t.Error("the key is told:", err)
	}
}

// TestMissingData checks that a worker whose directory is missing or empty does not silently start without its data.
func TestMissingData(t *testing.T) {
	t.Parallel()
	for _, empty := range []bool{false, true} {
		cfg := config(t, "node1")
		n := open(t, cfg)
		c := dialNode(t, n)
		if _, err := doAndWait(t, c, "todo", launchAction("todo")); err != nil {
			t.Fatal(err)
		}
		n.Close()
		err := os.RemoveAll(n.data.modulesDir())
		if empty {
			err = errors.Join(err, os.MkdirAll(n.data.workerDir(1, 0, 0), 0o755))
		}
		if err != nil {
			t.Fatal(err)
		}
		n = open(t, cfg)
		suite.Eventually(t, "the reason is logged", func() bool {
			m := n.conductor().State().Modules["todo"]
			return m != nil && strings.Contains(m.Now().Workers[0].Reason, "restore the directory")
		})
	}
}

//go:build unix

package node

import (
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/memberlist"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const gossipKey = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="

func TestJoinErrors(t *testing.T) {
	t.Parallel()
	c := config(t, "node1")
	c.HTTP = "127.0.0.1:0"
	other := open(t, c)
	for _, key := range []string{"", gossipKey} {
		c := config(t, "node2")
		c.Encrypt = key
		n := open(t, c)
		for address, want := range map[string]string{
			other.Address(): "--join expects another node's --bind address",
			strings.TrimPrefix(other.HTTP(), "http://"): "--join expects another node's --bind address",
			suite.ReserveAddress(t):                     "connection refused",
		} {
			if err := n.members.join(address); err == nil || !strings.Contains(err.Error(), want) ||
				strings.Contains(err.Error(), "key") {
				t.Errorf("with the key %q, joining %s: want %q, got %v", key, address, want, err)
			}
		}
		if key == "" {
			continue
		}
		if err := n.members.join(other.Gossip()); err == nil || !strings.Contains(err.Error(), "the same gossip key") {
			t.Error("joining a node without a key:", err)
		}
	}
}

// A node logs a join error only when its text changes, so retries must give the same text.
func TestJoinConnectionClosed(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			conn.Read(make([]byte, 1)) // closing with unread data resets the connection
			conn.Close()
		}
	}()
	n, address := open(t, config(t, "node1")), listener.Addr().String()
	first, second := n.members.join(address), n.members.join(address)
	if first == nil || second == nil || first.Error() != second.Error() ||
		!strings.Contains(first.Error(), "closed the connection") {
		t.Errorf("want the same error about a closed connection twice, got:\n%v\n%v", first, second)
	}
}

// TestJoinDoesNotCountItself checks that a node keeps trying to join after reaching only its own address. The second
// node starts late and contacts nobody, so only a retry can find it.
func TestJoinDoesNotCountItself(t *testing.T) {
	t.Parallel()
	var r rack
	first, second := r.add(t, 2), r.add(t, 2)
	r.start(first)
	suite.Eventually(t, "its first attempt has failed", func() bool { return first.logged("could not join") })
	rack{second}.start(second)
	r.awaitStable()
}

func TestRememberedAddressOfAnotherCluster(t *testing.T) {
	r := newRack(t, 2)
	r[0].crash()
	r[1].wipe()
	r[1].cfg.Expect = 1
	rack{r[1]}.start(r[1])
	rack{r[1]}.awaitStable()
	rack{r[0]}.start(r[0])
	suite.Eventually(t, "it is refused", func() bool { return r[0].logged("belongs to another cluster") })
	if err := r[0].Err(); err != nil {
		t.Error(err)
	}
}

// TestReplacementInAnotherCluster restarts a node on an empty disk and without --join, so that it forms a cluster of
// its own. The original cluster must consider the old node dead, although the new one has the same name and address.
func TestReplacementInAnotherCluster(t *testing.T) {
	suite.OnlyMedium(t)
	r := newRack(t, 3)
	id := r[2].self().ID
	r[2].wipe()
	r[2].cfg.Expect = 1
	// Isolate r[0] and r[1], so that their gossip cannot reach r[2] before it bootstraps its own cluster.
	r[0].partitioned.Store(true)
	r[1].partitioned.Store(true)
	rack{r[2]}.start(r[2])
	rack{r[2]}.awaitStable()
	r[0].partitioned.Store(false)
	r[1].partitioned.Store(false)
	suite.Eventually(t, "its predecessor counts as failed", func() bool { return !r[0].isAlive(id) && !r[1].isAlive(id) })
	r[2].wipe()
	r.start(r[2])
	r.awaitStable()
}

// TestProbeAnsweredByAnotherCluster checks that a member counts as dead if the reply to a gossip probe comes from a
// node of another cluster.
func TestProbeAnsweredByAnotherCluster(t *testing.T) {
	m := newRack(t, 1)[0]
	self := &memberlist.Node{Name: m.cfg.Name}
	for _, cluster := range []string{"another", m.data.identity().Cluster, "another", ""} {
		suite.Eventually(t, "it has a cluster", func() bool { return len(m.members.AckPayload()) > 0 })
		m.members.NotifyPingComplete(self, 0, []byte(cluster))
		if alive := m.isAlive(m.self().ID); alive == (cluster == "another") {
			t.Errorf("after an answer from the cluster %q, alive is %v", cluster, alive)
		}
	}
}

func TestAdvertise(t *testing.T) {
	t.Parallel()
	tls := filepath.Join(t.TempDir(), "tls")
	if _, err := certs.Create(tls); err != nil {
		t.Fatal(err)
	}
	for want, c := range map[string]Config{
		"add --advertise":                {Bind: "[::]:0", RPC: "[::]:0"},
		"add --rpc 192.0.2.1:1973":       {Bind: "192.0.2.1:7946", RPC: "127.0.0.1:1973"},
		"cannot connect to this address": {Advertise: "0.0.0.0"},
		"without a port":                 {Advertise: "127.0.0.1:7946"},
		"only local connections":         {Advertise: "192.0.2.1"},
		"lower port first":               {WorkerPorts: "9-1"},
		"FROM-TO":                        {WorkerPorts: "1-70000"},
	} {
		c.Name, c.TLSDir = "node1", tls
		if err := c.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}

	// Check that a worker's address is published with the node's Advertise host, not with the host that the worker
	// reported.
	c := config(t, "node1")
	c.Advertise = "127.0.0.2"
	probe, err := net.Listen("tcp", c.Advertise+":0")
	if err != nil {
		t.Skip("this system has only one loopback address, as macOS does by default: ", err)
	}
	probe.Close()
	n := open(t, c)
	local := must[*api.Client](t)(api.Dial(n.localAddress, nil))
	defer local.Close()
	m := must[*meta.Module](t)(doAndWait(t, local, "todo", launchAction("todo")))
	for _, address := range []string{n.Address(), n.Gossip(), m.Now().Workers[0].Address} {
		if host, _, _ := net.SplitHostPort(address); host != c.Advertise {
			t.Errorf("it advertises %s", address)
		}
	}
}

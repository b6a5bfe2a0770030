//go:build unix

package node

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestDiskCondition(t *testing.T) {
	for want, ticks := range map[string][]int{
		"......":    {0, 1, 0, 0, 5, 0}, // occasional delays
		"..ssssss.": {1, 1, 1, 0, 0, 0, 0, 0, 0},
		"........s": {2, 0, 2, 0, 2, 0, 2, 0, 2},
		"s":         {slowTicks},
	} {
		var j diskMonitor
		got := ""
		for _, n := range ticks {
			got += (string(j.recordProbe(n)) + ".")[:1]
		}
		if got != want {
			t.Errorf("%v: got %s, want %s", ticks, got, want)
		}
	}
	var j diskMonitor
	if j.condition(slowTicks-1) != "" || j.condition(slowTicks) != meta.DiskSlow ||
		j.condition(stalledTicks) != meta.DiskStalled {
		t.Error("a running probe is judged wrongly")
	}
}

// TestCutLinkIsToldFromCrash checks that a node distinguishes a cut link from a crashed peer. Node "a" probes the peers
// "b" and "c".
func TestCutLinkIsToldFromCrash(t *testing.T) {
	var peers peersHealth
	rounds := func(count int, answers map[string]api.Health) (faults string) {
		for range count {
			peers = peers.next("a", []string{"b", "c"}, answers)
		}
		return fmt.Sprint(peers.impairments("a", peers.localReport()).Faults())
	}
	reaches := func(names ...string) api.Health { return api.Health{Reaches: names} }
	for _, c := range []struct {
		what    string
		count   int
		answers map[string]api.Health
		want    string
	}{
		{"b has a stalled disk", 1, map[string]api.Health{"b": {Disk: meta.DiskStalled}, "c": reaches("a", "b")}, "[the disk of b has stalled]"},
		{"b has crashed, and c has not noticed", 3, map[string]api.Health{"c": reaches("a", "b")}, "[]"},
		{"c has noticed", 10, map[string]api.Health{"c": reaches("a")}, "[]"},
		{"a is isolated", 10, nil, "[]"},
		{"only c reaches b", cutRounds, map[string]api.Health{"c": reaches("a", "b")}, "[the link between a and b is cut]"},
		{"that lasts", 5, map[string]api.Health{"c": reaches("a", "b")}, "[the link between a and b is cut]"},
		{"c misses a round", 1, nil, "[the link between a and b is cut]"},
		{"the link is back", 1, map[string]api.Health{"b": {}, "c": {}}, "[]"},
		{"b cannot reach a", 1, map[string]api.Health{"b": {CutFrom: []string{"a"}}, "c": {}}, "[the link between a and b is cut]"},
	} {
		if got := rounds(c.count, c.answers); got != c.want {
			t.Errorf("%s: got %s, want %s", c.what, got, c.want)
		}
	}
}

// TestUnreachableNodeYieldsOnlyToMajority checks when node "a" declares itself unreachable. Its peers "b" and "c" must
// both have lost contact with "a". They must also reach each other, so that they can elect a new leader.
func TestUnreachableNodeYieldsOnlyToMajority(t *testing.T) {
	misses := func(reaches ...string) api.Health { return api.Health{Misses: []string{"a"}, Reaches: reaches} }
	for _, c := range []struct {
		what    string
		count   int
		answers map[string]api.Health
		want    bool
	}{
		{"neither reaches a", cutRounds, map[string]api.Health{"b": misses("c"), "c": misses("b")}, true},
		{"a has just started", cutRounds - 1, map[string]api.Health{"b": misses("c"), "c": misses("b")}, false},
		{"c reaches a", 10, map[string]api.Health{"b": misses("c"), "c": {Reaches: []string{"a", "b"}}}, false},
		{"c is down", 10, map[string]api.Health{"b": misses()}, false},
		{"b and c do not reach each other", 10, map[string]api.Health{"b": misses(), "c": misses()}, false},
	} {
		var peers peersHealth
		for range c.count {
			peers = peers.next("a", []string{"b", "c"}, c.answers)
		}
		if got := peers.unreachable([]string{"a", "b", "c"}); got != c.want {
			t.Errorf("%s: got %v", c.what, got)
		}
	}
}

func getPage(t *testing.T, n *Node, path string) string {
	t.Helper()
	r := must[*http.Response](t)((&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Get(n.HTTP() + path))
	defer r.Body.Close()
	return fmt.Sprint(r.StatusCode, " ", string(must[[]byte](t)(io.ReadAll(r.Body))))
}

func awaitPage(t *testing.T, n *Node, path, want string) {
	t.Helper()
	suite.Eventually(t, path+" shows "+want, func() bool { return strings.Contains(getPage(t, n, path), want) })
}

func TestConductorWithStalledDiskGivesWay(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	disks := map[string]*sync.RWMutex{}
	nodes := openThree(t, func(c *Config) {
		disk := &sync.RWMutex{}
		disks[c.Name], c.HTTP = disk, "127.0.0.1:0"
		c.beforeProbe = func() { disk.RLock(); defer disk.RUnlock() }
	})
	at := awaitLeader(t, nodes)
	stalled, other := nodes[at], nodes[(at+1)%3]
	func() {
		disks[stalled.cfg.Name].Lock()
		defer disks[stalled.cfg.Name].Unlock()
		awaitPage(t, stalled, "/readyz", "503 the disk of this node has stalled")
		awaitPage(t, stalled, "/metrics", "ramaworkshop_node_disk_stalled 1")
		for _, n := range []*Node{other, nodes[(at+2)%3]} { // either one may become the leader
			awaitPage(t, n, "/readyz", "200 ok\nwarning: nodes with a stalled disk: 1")
		}
		awaitPage(t, other, "/", "The disk of "+stalled.cfg.Name+" has stalled.")
		suite.Eventually(t, "another conductor leads", func() bool { return awaitLeader(t, nodes) != at })

		// Check that the stalled node still sees current metadata, although its conductor is suspended. Also check that
		// the node gets no new workers.
		c := dialNode(t, stalled)
		free := must[[]string](t)(c.Supervisors(t.Context()))
		if _, err := doAndWait(t, c, "todo",
			&meta.Launch{Module: "todo", Source: []byte("one"), Tasks: 1, Nodes: free}); err != nil {
			t.Error(err)
		}
		_, err := c.Do(t.Context(), &meta.LaunchReplicated{Launch: meta.Launch{
			Module: "more", Source: []byte("one"), Tasks: 1, Replication: 3, Nodes: free,
		}})
		if want := "the disk of " + stalled.cfg.Name + " has stalled"; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("a launch on %v returned %v", free, err)
		}
	}()
	awaitPage(t, stalled, "/readyz", "200 ok")
	suite.Eventually(t, "the conductor has caught up", func() bool { return stalled.conductor().State().Modules["todo"] != nil })
}

// TestLeadershipLeavesCutLink blocks calls from the leader to one of its two followers. The other follower can still
// reach every node, so it must become the leader.
func TestLeadershipLeavesCutLink(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	nodes := openThree(t, func(c *Config) { c.HTTP = "127.0.0.1:0" })
	at := awaitLeader(t, nodes)
	a, b, third := nodes[at], nodes[(at+1)%3], (at+2)%3
	silent := must[net.Listener](t)(net.Listen("tcp", "127.0.0.1:0"))
	defer silent.Close()
	working := must[*api.Client](t)(a.peer(b.Address()))
	a.mu.Lock()
	a.peers[b.Address()] = must[*api.Client](t)(api.Dial(silent.Addr().String(), nil))
	a.mu.Unlock()
	working.Close()

	suite.Eventually(t, "the node that reaches both leads", func() bool { return awaitLeader(t, nodes) == third })
	awaitPage(t, b, "/metrics", "ramaworkshop_node_cut_links 1")
	awaitPage(t, nodes[third], "/readyz", "200 ok\nwarning: cut links between nodes: 1")
	awaitPage(t, nodes[third], "/nodes", "cut off from "+a.cfg.Name)
	if _, err := dialNode(t, b).Do(t.Context(), launchAction("todo")); err != nil {
		t.Error(err)
	}
}

// TestUnreachableLeaderGivesWay checks that a leader is replaced if no node can call it, even though its outgoing calls
// work.
func TestUnreachableLeaderGivesWay(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	nodes := openThree(t, func(c *Config) { c.HTTP = "127.0.0.1:0" })
	at := awaitLeader(t, nodes)
	old, others := nodes[at], []*Node{nodes[(at+1)%3], nodes[(at+2)%3]}
	silent := must[net.Listener](t)(net.Listen("tcp", "127.0.0.1:0"))
	defer silent.Close()
	redirect := func(to string) {
		for _, n := range others {
			before := must[*api.Client](t)(n.peer(old.Address()))
			n.mu.Lock()
			n.peers[old.Address()] = must[*api.Client](t)(api.Dial(to, nil))
			n.mu.Unlock()
			before.Close()
		}
	}
	redirect(silent.Addr().String())
	awaitPage(t, old, "/readyz", "503 a majority of the conductors cannot connect to this node")
	awaitLeader(t, others)
	if _, err := dialNode(t, others[0]).Do(t.Context(), launchAction("todo")); err != nil {
		t.Error(err)
	}
	redirect(old.Address())
	suite.Eventually(t, "the conductor has caught up", func() bool { return old.conductor().State().Modules["todo"] != nil })
}

func TestUpdateDoesNotWaitForStuckReplica(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	nodes := openThree(t, nil)
	awaitLeader(t, nodes)
	c := dialNode(t, nodes[0])
	must[*meta.Module](t)(doAndWait(t, c, "todo", &meta.LaunchReplicated{Launch: meta.Launch{
		Module: "todo", Source: []byte("one"), Tasks: 1, Replication: 3, Nodes: []string{"node1", "node2", "node3"},
	}}))
	stuck := nodes[2]
	suite.Eventually(t, "the third replica runs", func() bool {
		return slices.ContainsFunc(*stuck.workerReports.Load(), func(r meta.Report) bool {
			return r.State == meta.Serving
		})
	})
	// Hold the data directory's lock, as a hung disk write would. The node then can neither stop its replica nor report
	// the replica's status.
	stuck.data.mu.Lock()
	defer stuck.data.mu.Unlock()
	if m := must[*meta.Module](t)(doAndWait(t, c, "todo",
		&meta.Update{Module: "todo", Source: []byte("two")})); !m.Now().Serves() {
		t.Errorf("the workers are %+v", m.Now().Workers)
	}
}

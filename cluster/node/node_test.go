//go:build unix

package node

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const asWorker = "work"

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == asWorker {
		fakeWorkerMain()
		return
	}
	suite.Configure(suite.Size(12, 6))
	// Ignore one known leak. Raft never completes some futures at shutdown, so the goroutines that wait for them never
	// exit.
	suite.MainWithoutLeaks(m,
		goleak.IgnoreAnyFunction("github.com/ramaworkshop/ramaworkshop/cluster/conductor.(*Conductor).wait.func1"))
}

// fakeWorkerMain is the main function of a fake worker. The worker appends a line to a data file at each start. It
// fails if the deployed module's source contains the word "bad".
//
// Tests can also control it with files in its data directory: "fail-SOURCE" makes it fail, and "hold-SOURCE" delays its
// start until the file is removed.
func fakeWorkerMain() {
	in := bufio.NewReader(os.Stdin)
	line, _ := in.ReadBytes('\n')
	var s supervisor.Spec
	if err := json.Unmarshal(line, &s); err != nil {
		fmt.Println("failed", err)
		return
	}
	marked := func(prefix string) bool {
		_, err := os.Stat(filepath.Join(s.Dir, prefix+string(s.Source)))
		return err == nil
	}
	for marked("hold-") {
		time.Sleep(time.Millisecond)
	}
	if strings.Contains(string(s.Source), "bad") || marked("fail-") {
		fmt.Println("failed main.go:1:", string(s.Source))
		return
	}
	if s.Successor {
		fmt.Println("prepared")
		if word, _ := in.ReadString('\n'); word != "run\n" {
			return
		}
	}
	f, err := os.OpenFile(filepath.Join(s.Dir, "lines"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil || syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		fmt.Println("failed the data is in use", err)
		return
	}
	fmt.Fprintf(f, "%s by worker %d\n", s.Source, s.Worker)
	fmt.Printf("ready 127.0.0.1:%d\n", s.Incarnation%50000+1)
	if s.Replica == meta.FirstReplica {
		fmt.Println(`leads {"term":2,"state":"running"}`)
	}
	in.ReadString('\n')
}

func config(t *testing.T, name string) Config {
	return Config{
		Name: name, Data: filepath.Join(t.TempDir(), name),
		Worker: []string{os.Args[0], asWorker}, Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
	}
}

func open(t *testing.T, c Config) *Node {
	t.Helper()
	n := openWhenFree(t, c)
	t.Cleanup(n.stop)
	return n
}

// openWhenFree opens a node, which the caller must stop. A port can be busy just after it was closed, because a worker
// that another test is starting holds copies of this process's sockets between its fork and its exec.
func openWhenFree(t *testing.T, c Config) *Node {
	t.Helper()
	return must[*Node](t)(tryOpenWhenFree(t, c))
}

// tryOpenWhenFree is like openWhenFree, but returns any other error.
func tryOpenWhenFree(t *testing.T, c Config) (n *Node, err error) {
	t.Helper()
	suite.Eventually(t, "the ports of "+c.Name+" are free", func() bool {
		n, err = Open(c)
		return err == nil || !strings.Contains(err.Error(), "is already in use, possibly by another node")
	})
	return n, err
}

func dialNode(t *testing.T, n *Node) *api.Client {
	t.Helper()
	c, err := api.Dial(n.Address(), n.clientTLS)
	if err != nil {
		t.Fatal(err)
	}
	c.By = "ann"
	t.Cleanup(func() { c.Close() })
	return c
}

func must[A any](t *testing.T) func(A, error) A {
	return func(a A, err error) A {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
}

func doAndWait(t *testing.T, c *api.Client, module string, a meta.Action) (*meta.Module, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	return c.Settled(ctx, module, must[meta.Answer](t)(c.Do(ctx, a)))
}

// TestAlone checks that a single node can launch, update and destroy a module, and that a module survives a restart of
// the node.
func TestAlone(t *testing.T) {
	t.Parallel()
	cfg := config(t, "node1")
	n := open(t, cfg)
	c := dialNode(t, n)
	launch := &meta.Launch{Module: "todo", Source: []byte("one"), Tasks: 4, Threads: 2, Workers: 2,
		Nodes: []string{"node1"}}
	m, err := doAndWait(t, c, "todo", launch)
	if err != nil || m.State != meta.Running || m.Now().Workers[1].Address == "" {
		t.Fatalf("%+v, %v", m, err)
	}
	if _, err := c.Do(t.Context(), launch); !errors.Is(err, meta.ErrExists) {
		t.Error("launched twice:", err)
	}
	if m, err = doAndWait(t, c, "todo", &meta.Update{Module: "todo", Source: []byte("two")}); err != nil {
		t.Fatal(err)
	}
	if _, err = doAndWait(t, c, "todo", &meta.Update{Module: "todo", Source: []byte("bad")}); err == nil ||
		!strings.Contains(err.Error(), "main.go:1: bad") {
		t.Error("a bad update ended with", err)
	}
	if _, err = doAndWait(t, c, "words", &meta.Launch{Module: "words", Source: []byte("bad"), Tasks: 1,
		Nodes: []string{"node1"}}); err == nil || !strings.Contains(err.Error(), "main.go:1: bad") {
		t.Error("a bad launch ended with", err)
	}
	if nodes := must[[]api.Node](t)(c.Nodes(t.Context())); len(nodes) != 1 || nodes[0].Workers != 2 || !nodes[0].Leader {
		t.Errorf("the nodes are %+v", nodes)
	}

	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n = open(t, cfg)
	c = dialNode(t, n)
	suite.Eventually(t, "the module runs again", func() bool {
		seen := must[*api.Seen](t)(c.State(t.Context(), api.StateQuery{}))
		now := seen.State.Modules["todo"].Now()
		return now.Workers[0].State == meta.Serving && now.Workers[1].State == meta.Serving &&
			now.Workers[0].Incarnation > m.Now().Workers[0].Incarnation
	})
	lines := must[[]byte](t)(os.ReadFile(filepath.Join(n.data.workerDir(1, 1, 0), "lines")))
	if string(lines) != "one by worker 1\ntwo by worker 1\ntwo by worker 1\n" {
		t.Errorf("the data is %q", lines)
	}
	if text := must[string](t)(c.Log(t.Context(), api.LogQuery{Module: "todo", Bytes: 1000})); !strings.Contains(text, "ready") {
		t.Errorf("the log is %q", text)
	}
	if _, err := doAndWait(t, c, "todo", &meta.Destroy{Module: "todo"}); err != nil {
		t.Fatal(err)
	}
	suite.Eventually(t, "the data is gone", func() bool {
		left, _ := os.ReadDir(n.data.modulesDir())
		return len(left) == 0
	})
}

func openThree(t *testing.T, change func(*Config)) []*Node {
	t.Helper()
	var nodes []*Node
	for i := range 3 {
		c := config(t, fmt.Sprint("node", i+1))
		c.Expect = 3
		c.Bind, c.RPC = suite.ReserveAddress(t), suite.ReserveAddress(t) // a restarted node needs its ports again
		if i > 0 {
			c.Join = []string{nodes[0].Gossip()}
		}
		if change != nil {
			change(&c)
		}
		nodes = append(nodes, open(t, c))
	}
	return nodes
}

func awaitLeader(t *testing.T, nodes []*Node) int {
	at := -1
	suite.Eventually(t, "somebody leads all of them", func() bool {
		at = slices.IndexFunc(nodes, func(n *Node) bool { return n.conductor() != nil && n.conductor().Leads() })
		return at >= 0 && nodes[at].conductor().State().Cluster != ""
	})
	return at
}

// TestThree checks that a three-node cluster keeps working when one node is killed or stopped gracefully. A killed
// node's worker must be reported as lost, and must run again once the node is restarted.
func TestThree(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	nodes := openThree(t, nil)
	at := awaitLeader(t, nodes)
	c := dialNode(t, nodes[(at+1)%3])
	m, err := doAndWait(t, c, "todo", &meta.Launch{Module: "todo", Source: []byte("one"), Tasks: 8, Threads: 3,
		Workers: 3, Nodes: []string{"node1", "node2", "node3"}})
	if err != nil {
		t.Fatal(err)
	}

	killed := nodes[at]
	killed.stop()
	worker := slices.IndexFunc(m.Now().Workers, func(w meta.Worker) bool { return w.Node == killed.cfg.Name })
	state := func() meta.WorkerState {
		return must[*api.Seen](t)(c.State(t.Context(), api.StateQuery{})).State.Modules["todo"].Now().Workers[worker].State
	}
	suite.Eventually(t, "its worker is lost", func() bool { return state() == meta.Lost })
	if _, err := c.Do(t.Context(), &meta.SetOption{Module: "todo", Name: "o", Value: []byte("1")}); err != nil {
		t.Error("the others do not go on:", err)
	}
	cfg := killed.cfg
	// Restart the node at new addresses and without --join. It must find the other nodes by itself.
	cfg.Join, cfg.Bind, cfg.RPC = nil, "", ""
	nodes[at] = open(t, cfg)
	suite.Eventually(t, "its worker is back", func() bool { return state() == meta.Serving })

	if err := nodes[(at+2)%3].Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Do(t.Context(), &meta.SetOption{Module: "todo", Name: "o", Value: []byte("2")}); err != nil {
		t.Error("two of three have no quorum:", err)
	}
}

func TestCertificates(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "tls")
	if _, err := certs.Create(dir); err != nil {
		t.Fatal(err)
	}
	nodes := openThree(t, func(c *Config) { c.TLSDir = dir })
	awaitLeader(t, nodes)
	plain := must[*api.Client](t)(api.Dial(nodes[0].Address(), nil))
	defer plain.Close()
	if _, err := plain.Nodes(t.Context()); err == nil || !strings.Contains(err.Error(), "--tls-dir") {
		t.Error("without a certificate:", err)
	}
	known := must[*api.Client](t)(api.Dial(nodes[0].Address(), must2(certs.Client(dir))))
	defer known.Close()
	if got := must[[]api.Node](t)(known.Nodes(t.Context())); len(got) != 3 {
		t.Errorf("the nodes are %+v", got)
	}
	if _, err := known.Vouch(t.Context(), api.Founder{ID: "x"}); err == nil || !strings.Contains(err.Error(), "only nodes") {
		t.Error("a client asked what only nodes may ask:", err)
	}
}

func must2[A any](a A, err error) A {
	if err != nil {
		panic(err)
	}
	return a
}

func launchAction(module string) *meta.Launch {
	return &meta.Launch{Module: module, Source: []byte("one"), Tasks: 1, Nodes: []string{"node1"}}
}

// TestAllAtOnce crashes all nodes at once, as in a power failure, and checks that they find each other after a restart
// without --join. It also checks a restart after a simultaneous graceful shutdown.
func TestAllAtOnce(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	nodes := openThree(t, nil)
	awaitLeader(t, nodes)
	c := dialNode(t, nodes[0])
	if _, err := doAndWait(t, c, "todo", launchAction("todo")); err != nil {
		t.Fatal(err)
	}
	for _, end := range []func(*Node){(*Node).stop, func(n *Node) {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}} {
		var all sync.WaitGroup
		for _, n := range nodes {
			all.Go(func() { end(n) })
		}
		all.Wait()
		for i, n := range nodes {
			cfg := n.cfg
			cfg.Join, cfg.Bind, cfg.RPC = nil, "127.0.0.1:0", "127.0.0.1:0"
			nodes[i] = open(t, cfg)
		}
		suite.Eventually(t, "the module is running again, and every node is a conductor", func() bool {
			at := awaitLeader(t, nodes)
			m := nodes[at].conductor().State().Modules["todo"]
			return m != nil && m.Now().Workers[0].State == meta.Serving && len(nodes[at].conductor().Members()) == 3
		})
	}
}

// TestReplaced checks that a conductor that has been down for longer than ReplaceAfter is replaced, but only once a
// replacement is available.
func TestReplaced(t *testing.T) {
	t.Parallel()
	short := func(c *Config) { c.ReplaceAfter = time.Nanosecond }
	nodes := openThree(t, short)
	at := awaitLeader(t, nodes)
	crashed := nodes[(at+1)%3]
	crashed.stop()
	isVoter := func(n *Node) bool {
		return slices.ContainsFunc(nodes[awaitLeader(t, nodes)].conductor().Members(), func(m meta.Member) bool {
			return m.ID == n.data.identity().ID
		})
	}
	suite.Eventually(t, "the leader knows", func() bool { return !nodes[at].isAlive(crashed.data.identity().ID) })
	awaitMaintenance(t, nodes[at]) // the leader notices the failure
	awaitMaintenance(t, nodes[at]) // ReplaceAfter has passed, but no replacement is available
	if !isVoter(crashed) {
		t.Fatal("it was given up without need")
	}
	c := config(t, "node4")
	short(&c)
	c.Join = []string{nodes[at].Gossip()}
	fourth := open(t, c)
	suite.Eventually(t, "another one takes its place", func() bool { return isVoter(fourth) && !isVoter(crashed) })
}

// TestFounding starts five nodes at once, any three of which may bootstrap a cluster. It checks that exactly one
// cluster forms, and that all five nodes become voters.
func TestFounding(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	first := config(t, "node5")
	first.Expect = 3
	nodes := []*Node{open(t, first)}
	var mu sync.Mutex
	var all sync.WaitGroup
	for i := range 4 {
		c := config(t, fmt.Sprint("node", i+1))
		c.Expect, c.Join = 3, []string{nodes[0].Gossip()}
		all.Go(func() {
			n, err := Open(c)
			if err != nil {
				t.Error(err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			nodes = append(nodes, n)
		})
	}
	all.Wait()
	t.Cleanup(func() {
		for _, n := range nodes {
			n.stop()
		}
	})
	suite.Eventually(t, "every node is a conductor", func() bool {
		return len(nodes[awaitLeader(t, nodes)].conductor().Members()) == 5
	})
	suite.Eventually(t, "all belong to one cluster", func() bool {
		ids := map[string]bool{}
		for _, n := range nodes {
			ids[n.data.identity().Cluster] = true
		}
		return len(ids) == 1 && !ids[""]
	})
}

// TestForeignNode covers the case in which a member's address now belongs to a node of another cluster. The two
// clusters must not exchange any state.
func TestForeignNode(t *testing.T) {
	t.Parallel()
	one, other := open(t, config(t, "node1")), open(t, config(t, "node2"))
	for _, n := range []*Node{one, other} {
		suite.Eventually(t, "it belongs to its cluster", func() bool { return n.data.identity().Cluster != "" })
	}
	const words = "belong to different clusters"
	p := must[*api.Client](t)(one.peer(other.Address()))
	if _, err := p.StateNow(t.Context(), api.StateQuery{}); err == nil || !strings.Contains(err.Error(), words) {
		t.Error("it answers a node of another cluster:", err)
	}
	conn := must[net.Conn](t)(one.raftService.Streams().Dial(other.self(), time.Minute))
	defer conn.Close()
	if n, err := conn.Read(make([]byte, 1)); err == nil {
		t.Error("its conductor hears one of another cluster:", n)
	}
	if _, err := dialNode(t, other).State(t.Context(), api.StateQuery{}); err != nil {
		t.Error("it does not answer a client:", err)
	}
}

// awaitMaintenance waits until the node has run its periodic maintenance once, from start to end.
func awaitMaintenance(t *testing.T, n *Node) {
	t.Helper()
	// Send to the maintenance loop's wake channel three times. The first send only fills the channel's buffer. The
	// second completes when a maintenance pass starts. The third completes when that pass has ended.
	for range 3 {
		select {
		case n.wakeCh <- struct{}{}:
		case <-time.After(suite.Patience):
			t.Fatal("the node's maintenance loop is blocked")
		}
	}
}

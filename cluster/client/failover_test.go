package client

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// fakeCluster is a group of fake nodes. It holds the node list that all of them report.
type fakeCluster struct {
	t     *testing.T
	mu    sync.Mutex
	nodes []api.Node
}

// fakeNode is a node of a fakeCluster. It returns its own name in Seen.Leader, so that a test can tell which node has
// answered.
type fakeNode struct {
	api.Service
	*grpc.Server
	cluster       *fakeCluster
	name, address string
	// If stalled is set, the node hangs. If retryLater is set, it responds with "retry later". If foreign is set, it
	// claims to be in another cluster.
	stalled, retryLater, foreign atomic.Bool
	// partitioned makes the node report that it knows no leader.
	partitioned atomic.Bool
	// stallsOnCommand makes the node stall when it gets a command.
	stallsOnCommand atomic.Bool
	commands        chan string
	// otherProtocol makes the node refuse every call.
	otherProtocol atomic.Bool
}

// start runs a node on a new port.
func (c *fakeCluster) start(name string) *fakeNode {
	l := suite.Listen(c.t)
	n := &fakeNode{cluster: c, name: name, address: l.Addr().String(), commands: make(chan string, 99)}
	n.Server = grpc.NewServer(grpc.InTapHandle(func(ctx context.Context, _ *tap.Info) (context.Context, error) {
		if n.otherProtocol.Load() {
			return nil, status.Error(codes.FailedPrecondition, "another release")
		}
		return ctx, nil
	}))
	api.Register(n.Server, n, func(context.Context, string) error { return nil })
	go n.Serve(l)
	c.t.Cleanup(n.Stop)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes = slices.DeleteFunc(c.nodes, func(o api.Node) bool { return o.Name == name })
	c.nodes = append(c.nodes, api.Node{Name: name, Address: n.address})
	return n
}

func (n *fakeNode) stall(ctx context.Context) error {
	if n.stalled.Load() {
		<-ctx.Done()
	}
	return ctx.Err()
}

func (n *fakeNode) State(ctx context.Context, _ *api.StateQuery) (*api.Seen, error) {
	s := &meta.State{Cluster: "ours", Version: 1}
	if n.foreign.Load() {
		s.Cluster = "theirs"
	}
	if n.retryLater.Load() {
		return nil, errors.New("no leader")
	}
	if n.partitioned.Load() {
		return &api.Seen{State: s}, nil
	}
	return &api.Seen{State: s, Leader: n.name}, n.stall(ctx)
}

func (n *fakeNode) Nodes(ctx context.Context, _ *api.NodesQuery) ([]api.Node, error) {
	err := n.stall(ctx)
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	return slices.Clone(n.cluster.nodes), err
}

func (n *fakeNode) Do(ctx context.Context, q *api.Order) (meta.Answer, error) {
	n.commands <- string(q.Command)
	if n.stallsOnCommand.Load() {
		n.stalled.Store(true)
	}
	return meta.Answer{}, n.stall(ctx)
}

// openClient opens a client that first connects to the given node. It waits until the client has discovered all nodes.
func (c *fakeCluster) openClient(home *fakeNode, stallTimeout time.Duration) *Opened {
	o, err := open(c.t.Context(), home.address, nil, failoverTiming{10 * time.Millisecond, stallTimeout, time.Hour})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { o.Close() })
	c.awaitKnownNodes(o)
	return o
}

// awaitKnownNodes waits until the client knows the current address of every node.
func (c *fakeCluster) awaitKnownNodes(o *Opened) {
	suite.Eventually(c.t, "the client knows all nodes", func() bool {
		o.nodes.mu.Lock()
		defer o.nodes.mu.Unlock()
		return !slices.ContainsFunc(c.nodes, func(n api.Node) bool { return o.nodes.known[n.Name].address != n.Address })
	})
}

// awaitSelected waits until the client's calls are routed to n.
func (n *fakeNode) awaitSelected(c *api.Client) {
	n.cluster.t.Helper()
	suite.Eventually(n.cluster.t, n.name+" answers", func() bool {
		seen, err := c.StateNow(n.cluster.t.Context(), api.StateQuery{})
		return err == nil && seen.Leader == n.name
	})
}

// TestLeavesPartitionedNode checks that the client switches away from a node in a minority partition. Such a node still
// answers, but its state is stale: after an update, it lists workers that have exited.
func TestLeavesPartitionedNode(t *testing.T) {
	t.Parallel()
	c := &fakeCluster{t: t}
	home, other := c.start("n1"), c.start("n2")
	o := c.openClient(home, time.Minute)
	home.partitioned.Store(true)
	other.awaitSelected(o.Node())
	home.partitioned.Store(false)
	home.awaitSelected(o.Node())
}

func TestFollowsNodesThatMove(t *testing.T) {
	t.Parallel()
	c := &fakeCluster{t: t}
	nodes := []*fakeNode{c.start("n1"), c.start("n2"), c.start("n3")}
	o := c.openClient(nodes[0], time.Minute)
	early := o.Node()
	for i := 2; i >= 0; i-- {
		moved := c.start(nodes[i].name)
		nodes[i].Stop()
		nodes[i] = moved
		c.awaitKnownNodes(o)
	}
	for _, node := range []*api.Client{early, o.Node()} {
		if _, err := node.Do(t.Context(), &meta.Note{Module: "Shop"}); err != nil {
			t.Error("after all nodes have moved:", err)
		}
	}
	if _, err := o.modules.locator.Modules(t.Context()); err != nil {
		t.Error("after all nodes have moved:", err)
	}

	for _, n := range nodes {
		n.Stop()
	}
	for _, err := range []error{o.Destroy(t.Context(), "Shop"), o.modules.outage()} {
		for _, n := range nodes {
			if !errors.Is(err, api.ErrUnreachable) || !strings.Contains(err.Error(), n.address) {
				t.Errorf("without nodes, the error does not name %s: %v", n.address, err)
			}
		}
	}
}

func TestFailsOverFromAStalledNode(t *testing.T) {
	t.Parallel()
	c := &fakeCluster{t: t}
	n1, n2 := c.start("n1"), c.start("n2")
	o := c.openClient(n1, 500*time.Millisecond)
	n1.stallsOnCommand.Store(true)
	// The test needs a command to reach n1. On a slow machine, the client may switch to n2 before that happens, so keep
	// trying.
	for len(n1.commands) == 0 {
		for len(n2.commands) > 0 {
			<-n2.commands
		}
		n1.awaitSelected(o.Node())
		if _, err := o.Node().Do(t.Context(), &meta.Note{Module: "Shop"}); err != nil {
			t.Fatal(err)
		}
	}
	if first, second := <-n1.commands, <-n2.commands; first != second {
		t.Errorf("the command %s was repeated as %s", first, second)
	}
	n1.stalled.Store(false)
	n1.awaitSelected(o.Node())
}

func TestFailsOverWithinTheCluster(t *testing.T) {
	t.Parallel()
	c := &fakeCluster{t: t}
	n1, n2, n3 := c.start("n1"), c.start("n2"), c.start("n3")
	o := c.openClient(n1, time.Minute)
	n2.foreign.Store(true)
	n1.retryLater.Store(true)
	n3.awaitSelected(o.Node())
	n1.Stop()
	n3.Stop()
	if seen, err := o.Node().StateNow(t.Context(), api.StateQuery{}); !errors.Is(err, api.ErrUnreachable) {
		t.Errorf("with only a node of another cluster left: %+v, %v", seen, err)
	}
}

// TestNodeWithAnotherProtocol restarts the nodes with another release, one at a time. The client must use those that
// remain, and then fail without waiting.
func TestNodeWithAnotherProtocol(t *testing.T) {
	t.Parallel()
	c := &fakeCluster{t: t}
	home, other := c.start("n1"), c.start("n2")
	o := c.openClient(home, time.Minute)
	home.otherProtocol.Store(true)
	if seen, err := o.Node().StateNow(t.Context(), api.StateQuery{}); err != nil || seen.Leader != other.name {
		t.Errorf("got %+v, %v, want the answer of %s", seen, err, other.name)
	}
	other.otherProtocol.Store(true)
	if _, err := o.ProgramContext(t.Context(), "M"); !errors.Is(err, protocol.ErrMismatch) ||
		strings.Contains(err.Error(), "cannot locate") {
		t.Errorf("got %v, want the node's refusal", err)
	}
}

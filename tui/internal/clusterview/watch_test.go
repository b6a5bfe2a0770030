package clusterview

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// fakeNode is a fake implementation of a node's API.
type fakeNode struct {
	api.Service
	states chan *meta.State
	nodes  []api.Node
}

func (n *fakeNode) State(ctx context.Context, _ *api.StateQuery) (*api.Seen, error) {
	select {
	case s := <-n.states:
		return &api.Seen{State: s}, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (n *fakeNode) Nodes(context.Context, *api.NodesQuery) ([]api.Node, error) { return n.nodes, nil }

// TestWatchNode checks that a watch reports each new state. The watch must end with an error when the node stops.
func TestWatchNode(t *testing.T) {
	t.Parallel()
	l := suite.Listen(t)
	node := &fakeNode{states: make(chan *meta.State), nodes: healthy().Nodes}
	server := grpc.NewServer()
	api.Register(server, node, func(context.Context, string) error { return nil })
	served := make(chan struct{})
	go func() { defer close(served); _ = server.Serve(l) }()
	snapshots, ended := make(chan Snapshot), make(chan error, 1)
	healths := make(chan map[string]status.Health)
	go func() {
		ended <- watchNode(t.Context(), l.Addr().String(), nil, healths, nil, func(s Snapshot) { snapshots <- s })
	}()
	for version := uint64(1); version <= 3; version++ {
		node.states <- &meta.State{Version: version}
		if s := <-snapshots; s.State.Version != version || len(s.Nodes) != 3 {
			t.Errorf("after version %d it sees %+v", version, s)
		}
	}
	healths <- map[string]status.Health{"Words": {Silent: "no answer"}}
	if s := <-snapshots; s.State.Version != 3 || s.Health["Words"].Silent != "no answer" {
		t.Errorf("after the workers have told how they are it sees %+v", s)
	}
	server.Stop()
	<-served
	if err := <-ended; !errors.Is(err, api.ErrUnreachable) {
		t.Errorf("the node is gone, and the watch ends with: %v", err)
	}
}

// leaderlessNode simulates a node in a cluster without a leader. The state that it reports can change while the state's
// version number stays the same.
type leaderlessNode struct {
	fakeNode
	seen atomic.Pointer[api.Seen]
}

func (n *leaderlessNode) State(ctx context.Context, q *api.StateQuery) (*api.Seen, error) {
	if q.After > 0 {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return n.seen.Load(), nil
}

func TestWatchNodeWithoutLeader(t *testing.T) {
	t.Parallel()
	watchUnversionedChange(t, false, 0)
}

// TestWatchNodeDropsObservations simulates the return of a leader, which makes a node drop its own observations of the
// workers. The watch must notice this change, although the state's version stays the same.
func TestWatchNodeDropsObservations(t *testing.T) {
	t.Parallel()
	watchUnversionedChange(t, true, 1)
}

// watchUnversionedChange checks that watchNode notices a lost worker even if the cluster state's version stays the
// same. The test uses a fake node, whose initial state is set by isLeader and observations.
func watchUnversionedChange(t *testing.T, isLeader bool, observations uint32) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	before := healthy()
	after := nextSnapshot(before, 1, setWorker(0, meta.Lost, 1, "its node is unavailable"))
	before.State.Version, after.State.Version = 7, 7
	node := &leaderlessNode{fakeNode: fakeNode{nodes: []api.Node{{Name: "node1", State: "alive", Leader: isLeader}}}}
	node.seen.Store(&api.Seen{State: before.State, Observed: observations})
	server := grpc.NewServer()
	api.Register(server, node, func(context.Context, string) error { return nil })
	go func() { _ = server.Serve(l) }()
	defer server.Stop()

	ctx, cancel := context.WithTimeout(t.Context(), suite.Patience)
	defer cancel()
	lost := false
	err = watchNode(ctx, l.Addr().String(), nil, nil, nil, func(s Snapshot) {
		node.seen.Store(&api.Seen{State: after.State})
		if lost = s.State.Modules["Words"].Instances[0].Workers[0].State == meta.Lost; lost {
			cancel()
		}
	})
	if !lost {
		t.Errorf("the lost worker was never shown: %v", err)
	}
}

// TestFolderWithoutCluster checks that a missing cluster is reported immediately.
func TestFolderWithoutCluster(t *testing.T) {
	f := Real{clustercmd.Target{Dir: t.TempDir()}}
	if f.Exists() {
		t.Error("a cluster is found where there is none")
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f.Watch(ctx, Everything, func(s Snapshot) {
		if !errors.Is(s.Err, clustercmd.ErrNoCluster) {
			t.Errorf("it sees %+v", s)
		}
		cancel()
	})
}

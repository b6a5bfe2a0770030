package netfault

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/fsnotify/fsnotify"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"
)

// Variable is the name of the environment variable that enables simulated partitions. Its value is NODE=DIR, where NODE
// is this process's node. Workers inherit the variable from their node.
//
// Each empty file in DIR injects a fault. A file named "node1" isolates node1. A file named "node1+node2" disconnects
// those two nodes from each other.
const Variable = "RAMAWORKSHOP_CUT"

// MaxDelay is the longest time that a process takes to notice that a simulated partition has begun or ended.
const MaxDelay = 200 * time.Millisecond

// agentPrefix is the fixed part of a node's gRPC user agent, "ramaworkshop-node/CLUSTER/NODE". gRPC appends its own
// suffix to the user agent.
const agentPrefix = "ramaworkshop-node/"

// clusterID returns an ID for this process's local cluster. The ID is needed because two clusters on one machine may
// use the same node names.
func (s *Side) clusterID() string { return strconv.FormatUint(xxhash.Sum64String(s.dir), 36) }

// Side tracks which nodes this process is partitioned from. A nil *Side is never partitioned.
type Side struct {
	node, dir string

	mu       sync.Mutex
	isolated []string
	open     map[*stream]bool
}

// A stream is an incoming call from another node. The call is tracked so that it can be canceled when a simulated
// network partition begins.
type stream struct {
	from   string
	cancel context.CancelFunc
}

// Self returns this process's Side of a simulated network partition. It returns nil if the environment variable
// RAMAWORKSHOP_CUT is not set.
var Self = sync.OnceValue(func() *Side {
	node, folder, ok := strings.Cut(os.Getenv(Variable), "=")
	if !ok {
		return nil
	}
	s := &Side{node: node, dir: folder, open: map[*stream]bool{}}
	changes, err := fsnotify.NewWatcher()
	if err == nil {
		err = changes.Add(folder)
	}
	s.reload()
	go func() {
		if err == nil {
			s.follow(changes)
		}
		// Poll if the directory cannot be watched, for example because the system's limit on watches was reached.
		for range time.Tick(MaxDelay / 2) {
			s.reload()
		}
	}()
	return s
})

// follow reloads the marker files after each change, until the watcher is closed.
func (s *Side) follow(changes *fsnotify.Watcher) {
	for open := true; open; {
		select {
		case _, open = <-changes.Events:
		case _, open = <-changes.Errors: // an unread error would block all later events
		}
		s.reload()
	}
}

// LinkName returns the name of the marker file that disconnects two nodes from each other, such as "node1+node2".
func LinkName(a, b string) string { return min(a, b) + "+" + max(a, b) }

// IsolatedNodes lists the simulated network partitions, each of which is a marker file in dir. The name "node1" means
// that node1 is isolated. The name "node1+node2" means that those two nodes cannot reach each other.
func IsolatedNodes(dir string) []string {
	entries, _ := os.ReadDir(dir) // if dir is missing, no node is isolated
	var out []string
	for _, e := range entries {
		out = append(out, e.Name())
	}
	return out
}

// reload rereads the marker files that define the network partitions. It cancels the open calls between nodes that are
// now disconnected from each other.
func (s *Side) reload() {
	isolated := IsolatedNodes(s.dir)
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Equal(isolated, s.isolated) {
		return
	}
	s.isolated = isolated
	for o := range s.open {
		if s.partitionedFrom(o.from) {
			o.cancel()
		}
	}
}

// partitionedFrom reports whether a partition separates this node from the named node. The caller holds s.mu.
func (s *Side) partitionedFrom(other string) bool {
	return other != s.node && (slices.Contains(s.isolated, s.node) || slices.Contains(s.isolated, other) ||
		slices.Contains(s.isolated, LinkName(s.node, other)))
}

// Isolated reports whether this process's node is partitioned from the other nodes.
func (s *Side) Isolated() bool {
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Contains(s.isolated, s.node)
}

// DialOptions returns the gRPC options that identify this node in outgoing calls.
func (s *Side) DialOptions() []grpc.DialOption {
	if s == nil {
		return nil
	}
	return []grpc.DialOption{grpc.WithUserAgent(s.Agent())}
}

// Agent returns the string that identifies this process's node in outgoing calls. It returns "" outside a local
// cluster.
func (s *Side) Agent() string {
	if s == nil {
		return ""
	}
	return agentPrefix + s.clusterID() + "/" + s.node
}

// ServerOptions returns the gRPC server options that simulate a network partition, by rejecting calls from the other
// side.
func (s *Side) ServerOptions() []grpc.ServerOption {
	if s == nil {
		return nil
	}
	return []grpc.ServerOption{grpc.InTapHandle(s.admitCall)}
}

// admitCall runs before each incoming gRPC call. It rejects the call if a network partition separates the caller from
// this node.
func (s *Side) admitCall(ctx context.Context, call *tap.Info) (context.Context, error) {
	agent, _, _ := strings.Cut(strings.Join(call.Header.Get("user-agent"), " "), " ")
	ctx, err := s.Admit(ctx, agent)
	if err != nil {
		return ctx, status.Error(codes.Unavailable, err.Error())
	}
	return ctx, nil
}

// Admit rejects an incoming call if a simulated partition separates this node from the caller. If such a partition
// begins later, the returned context is canceled.
//
// The agent argument is the caller's user agent, from Side.Agent.
func (s *Side) Admit(ctx context.Context, agent string) (context.Context, error) {
	agent, isNode := strings.CutPrefix(agent, agentPrefix)
	cluster, from, _ := strings.Cut(agent, "/")
	switch {
	case s == nil || !isNode:
		return ctx, nil
	case cluster != s.clusterID():
		return ctx, errors.New("this address now belongs to a node of another cluster")
	case from == s.node:
		return ctx, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.partitionedFrom(from) {
		return ctx, fmt.Errorf("%s and %s are partitioned from each other", from, s.node)
	}
	ctx, cancel := context.WithCancel(ctx)
	o := &stream{from, cancel}
	s.open[o] = true
	context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.open, o)
	})
	return ctx, nil
}

package client

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// failoverTiming holds the intervals and timeouts with which a client monitors the nodes.
type failoverTiming struct {
	// refreshInterval is the interval at which the current node is asked for the list of nodes.
	refreshInterval time.Duration
	// stallTimeout is how long the client waits for a response before it looks for another node.
	stallTimeout time.Duration
	// addressTTL is how long the client keeps the address of a node that is no longer listed. The delay is needed
	// because a newly started node reports an incomplete node list.
	addressTTL time.Duration
}

var defaultTiming = failoverTiming{
	refreshInterval: 2 * time.Second, stallTimeout: 3 * time.Second, addressTTL: 10 * time.Minute,
}

// failover routes a client's API calls to a working node. It prefers the home node, whose address was passed to Open.
// It switches nodes if the current node is unreachable, stalls or has another protocol number.
//
// It also tries to switch if the current node knows no Raft leader. Such a node may be partitioned, and its worker
// addresses may be stale.
//
// failover is a gRPC interceptor, so it applies to every method of api.Client. Repeating a call on another node is
// safe, because the conductors deduplicate commands by ID.
type failover struct {
	home      string // the address that was passed to Open
	tlsConfig *tls.Config
	timing    failoverTiming
	// clusterID is the ID of the cluster that the client first connected to. A node that reports another ID belongs to
	// a different cluster.
	clusterID string
	// A node that was removed from the cluster may answer "retry later" forever. Such an answer therefore sets
	// needsProbe, which tells failover.watch to check the node, and to fail over if necessary.
	needsProbe atomic.Bool

	ctx      context.Context
	cancel   context.CancelFunc
	watching sync.WaitGroup

	mu      sync.Mutex
	clients map[string]*api.Client // keyed by address
	known   map[string]knownNode   // keyed by node name
	current *selectedNode
	// unreachable lists the addresses that were probed during a total outage. It is reset to nil as soon as any node
	// responds.
	unreachable []string
	// refusal is the protocol.ErrMismatch of one of those addresses, or nil.
	refusal error
}

// knownNode records a node's address and when the node last appeared in the node list.
type knownNode struct {
	address    string
	lastListed time.Time
}

// selectedNode is the node that currently receives the calls.
type selectedNode struct {
	*api.Client
	address string
	// ctx is canceled when the client switches to another node.
	ctx    context.Context
	cancel context.CancelFunc
}

// newFailover returns a failover that knows only the node at address. Call start to discover the other nodes. The
// caller must close the failover.
func newFailover(address string, tlsConfig *tls.Config, timing failoverTiming) (*failover, error) {
	a := &failover{
		home: address, tlsConfig: tlsConfig, timing: timing,
		clients: map[string]*api.Client{}, known: map[string]knownNode{},
	}
	if err := a.dial(address); err != nil {
		return nil, err
	}
	a.ctx, a.cancel = context.WithCancel(context.Background())
	a.switchTo(nil, address)
	return a, nil
}

// dial adds a client for an address. The client does not connect until its first call. The caller holds a.mu.
func (a *failover) dial(address string) error {
	if a.clients[address] != nil {
		return nil
	}
	c, err := api.Dial(address, a.tlsConfig, grpc.WithUnaryInterceptor(a.route))
	if err == nil {
		a.clients[address] = c
	}
	return err
}

// start waits until the initial node returns the cluster state. It then discovers the other nodes and begins to monitor
// them.
func (a *failover) start(ctx context.Context) error {
	seen, err := a.currentNode().Newer(ctx, api.StateQuery{})
	if err != nil {
		return err
	}
	a.clusterID = seen.State.Cluster
	_, _ = a.refresh(ctx, a.currentNode()) // if this fails, a.watch retries it
	a.watching.Go(a.watch)
	return nil
}

// currentNode returns the node that currently receives the calls.
func (a *failover) currentNode() *selectedNode {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.current
}

// switchTo fails over from the node old to the node at address. Calls in flight are repeated on the new node. If
// another goroutine has already switched away from old, switchTo does nothing.
func (a *failover) switchTo(old *selectedNode, address string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.current != old || a.clients[address] == nil {
		return
	}
	a.current = &selectedNode{Client: a.clients[address], address: address}
	a.current.ctx, a.current.cancel = context.WithCancel(context.Background())
	if old != nil {
		old.cancel()
	}
}

// directKey is the context key that disables failover for a call, so that the call goes to one particular node.
type directKey struct{}

// probeContext returns a context for probing one node: it has a short timeout, and it disables failover.
func (a *failover) probeContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithValue(ctx, directKey{}, true), a.timing.stallTimeout)
}

// route is the gRPC interceptor that sends a call to the current node. If that node fails, route repeats the call on
// another node.
func (a *failover) route(
	ctx context.Context, method string, q, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
	opts ...grpc.CallOption,
) error {
	if ctx.Value(directKey{}) != nil {
		return invoke(ctx, method, q, reply, conn, opts...)
	}
	for failures := 0; ; {
		n := a.currentNode()
		attemptCtx, cancel := context.WithCancel(ctx)
		stop := context.AfterFunc(n.ctx, cancel)
		err := invoke(attemptCtx, method, q, reply, n.Conn, opts...)
		stop()
		cancel()
		switch {
		case err == nil || ctx.Err() != nil || a.ctx.Err() != nil:
			return err
		case n.ctx.Err() != nil:
			continue
		case status.Code(err) == codes.Aborted:
			a.needsProbe.Store(true)
			return err
		case status.Code(err) != codes.Unavailable && !api.RefusesProtocol(err):
			return err
		}
		tried := a.failOver(ctx, n)
		switch failures++; {
		case n.ctx.Err() != nil && failures <= len(tried):
			// Retry on the new node. Retries are limited in case the nodes look healthy but fail every call.
		case len(tried) > 1 && a.outage() != nil && !api.RefusesProtocol(err):
			return status.Errorf(codes.Unavailable, "all other known nodes are also unreachable (tried %s)",
				strings.Join(tried, ", "))
		default:
			return err
		}
	}
}

// watch periodically refreshes the list of nodes, until the client is closed. It tries to switch nodes if the current
// node fails or knows no leader. It switches back to the initial node (a.home) once that node knows a leader.
func (a *failover) watch() {
	for sleep.For(a.ctx, a.timing.refreshInterval) {
		n := a.currentNode()
		switch hasLeader, err := a.refresh(a.ctx, n); {
		case err != nil, a.needsProbe.Swap(false) && a.probe(a.ctx, n.address) != nil:
			a.failOver(a.ctx, n)
		case !hasLeader && !a.hasLeader(a.ctx, n.address):
			a.seekLeader(n)
		case n.address != a.home && a.hasLeader(a.ctx, a.home):
			a.switchTo(n, a.home)
		}
	}
}

// seekLeader switches to a node that knows the cluster's leader. If there is no such node, seekLeader tries to switch
// back to the initial node (a.home).
func (a *failover) seekLeader(from *selectedNode) {
	probes, cancel := context.WithCancel(a.ctx)
	defer cancel()
	var probing sync.WaitGroup
	for _, address := range a.addresses() {
		probing.Go(func() {
			if address != from.address && a.hasLeader(probes, address) {
				a.switchTo(from, address)
				cancel()
			}
		})
	}
	probing.Wait()
	if from.address != a.home && a.probe(probes, a.home) == nil {
		a.switchTo(from, a.home)
	}
}

func (a *failover) addresses() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Sorted(maps.Keys(a.clients))
}

// refresh asks the node n for the list of nodes, and updates the known addresses from that list. It reports whether the
// list includes a leader.
func (a *failover) refresh(ctx context.Context, n *selectedNode) (hasLeader bool, err error) {
	ctx, cancel := a.probeContext(ctx)
	defer cancel()
	nodes, err := n.Nodes(ctx)
	if err != nil {
		return false, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.unreachable = nil
	for _, node := range nodes {
		hasLeader = hasLeader || node.Leader
		if node.Address != "" && a.dial(node.Address) == nil {
			a.known[node.Name] = knownNode{node.Address, time.Now()}
		}
	}
	maps.DeleteFunc(a.known, func(_ string, l knownNode) bool { return time.Since(l.lastListed) > a.timing.addressTTL })
	needed := map[string]bool{a.home: true, a.current.address: true}
	for _, l := range a.known {
		needed[l.address] = true
	}
	for address, c := range a.clients {
		if !needed[address] {
			delete(a.clients, address)
			c.Close()
		}
	}
	return hasLeader, nil
}

// probe checks that a node of this cluster answers at the given address. It compares the cluster ID, because another
// cluster may have reused the address.
func (a *failover) probe(ctx context.Context, address string) error {
	_, err := a.stateAt(ctx, address)
	return err
}

// hasLeader reports whether the node at an address passes a probe and knows a leader.
func (a *failover) hasLeader(ctx context.Context, address string) bool {
	seen, err := a.stateAt(ctx, address)
	return err == nil && seen.Leader != ""
}

func (a *failover) stateAt(ctx context.Context, address string) (*api.Seen, error) {
	a.mu.Lock()
	c := a.clients[address]
	a.mu.Unlock()
	if c == nil {
		return nil, api.ErrUnreachable
	}
	ctx, cancel := a.probeContext(ctx)
	defer cancel()
	seen, err := c.StateNow(ctx, api.StateQuery{})
	if err == nil && seen.State.Cluster != a.clusterID {
		return nil, fmt.Errorf("the node at %s belongs to another cluster", address)
	}
	return seen, err
}

// failOver switches the client to a different node. It probes all nodes at once and picks the first to answer. It
// returns the probed addresses.
func (a *failover) failOver(ctx context.Context, from *selectedNode) []string {
	addresses := a.addresses()
	probes, cancel := context.WithCancel(ctx)
	defer cancel()
	var answered atomic.Bool
	var refusal atomic.Pointer[error]
	var probing sync.WaitGroup
	for _, address := range addresses {
		probing.Go(func() {
			err := a.probe(probes, address)
			if err == nil || api.Later(err) {
				answered.Store(true)
			} else if errors.Is(err, protocol.ErrMismatch) {
				refusal.Store(&err)
			}
			if err == nil && address != from.address {
				a.switchTo(from, address)
				cancel()
			}
		})
	}
	probing.Wait()
	a.mu.Lock()
	defer a.mu.Unlock()
	if answered.Load() {
		a.unreachable = nil
	} else if ctx.Err() == nil {
		a.unreachable, a.refusal = addresses, nil
		if err := refusal.Load(); err != nil {
			a.refusal = *err
		}
	}
	return addresses
}

// outage returns an error if no node is answering, and nil otherwise. The error lists the addresses that were tried.
func (a *failover) outage() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.unreachable == nil {
		return nil
	}
	if a.refusal != nil {
		return a.refusal
	}
	return fmt.Errorf("%w (tried %s): check that the nodes are running and reachable from this "+
		"machine", api.ErrUnreachable,
		strings.Join(a.unreachable, ", "))
}

// close stops monitoring the nodes and closes all connections.
func (a *failover) close() (err error) {
	a.cancel()
	a.watching.Wait()
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, c := range a.clients {
		err = errors.Join(err, c.Close())
	}
	return err
}

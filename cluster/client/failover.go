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
)

// failoverTiming holds the intervals and timeouts with which a client monitors the nodes.
type failoverTiming struct {
	// refresh is the interval at which the current node is asked for the list of nodes.
	refresh time.Duration
	// stalled is how long a node may take to answer before the client looks for another one.
	stalled time.Duration
	// remember is how long the client keeps a node's address after the node was last listed. A single list may be
	// incomplete, because a node that has just started knows few other nodes.
	remember time.Duration
}

var defaultTiming = failoverTiming{refresh: 2 * time.Second, stalled: 3 * time.Second, remember: 10 * time.Minute}

// failover sends the calls of a client to a node that answers. It prefers the node whose address was passed to Open,
// and keeps a current list of the other nodes. It switches to another node when the current one is unreachable or
// stalls. It also switches from a node that knows no leader to a node that knows one. A node without a leader may be
// partitioned, and would then never learn where the workers have moved.
//
// failover is installed as a gRPC interceptor, so it applies to every method of its api.Clients. Repeating a call is
// safe, because a command keeps its ID and the conductors apply each ID once.
type failover struct {
	home     string // the address that was passed to Open
	security *tls.Config
	timing   failoverTiming
	cluster  string // the cluster's ID; set by start
	// declined is set when a node has asked the client to retry later. The watch method then probes the node, because a
	// node that was removed from the cluster may give that response forever.
	declined atomic.Bool

	alive    context.Context
	end      context.CancelFunc
	watching sync.WaitGroup

	mu      sync.Mutex
	clients map[string]*api.Client // keyed by address
	known   map[string]knownNode   // keyed by node name
	current *selectedNode
	// tried lists the addresses that the last failOver probed. It is nil if a node has answered since.
	tried []string
}

// knownNode records a node's address and when the node last appeared in the node list.
type knownNode struct {
	address string
	at      time.Time
}

// selectedNode is the node that currently receives the calls.
type selectedNode struct {
	*api.Client
	address string
	// The selected context is canceled when another node is chosen.
	selected context.Context
	end      context.CancelFunc
}

// newFailover returns a failover that knows only the node at address. The start method discovers the other nodes. The
// caller must close the result.
func newFailover(address string, security *tls.Config, p failoverTiming) (*failover, error) {
	a := &failover{
		home: address, security: security, timing: p, clients: map[string]*api.Client{}, known: map[string]knownNode{},
	}
	if err := a.dial(address); err != nil {
		return nil, err
	}
	a.alive, a.end = context.WithCancel(context.Background())
	a.choose(nil, address)
	return a, nil
}

// dial adds a client for an address. The client does not connect until its first call. The caller holds a.mu.
func (a *failover) dial(address string) error {
	if a.clients[address] != nil {
		return nil
	}
	c, err := api.Dial(address, a.security, grpc.WithUnaryInterceptor(a.route))
	if err == nil {
		a.clients[address] = c
	}
	return err
}

// start waits for the first node's state, learns of the other nodes, and watches them from then on.
func (a *failover) start(ctx context.Context) error {
	seen, err := a.currentNode().Newer(ctx, api.StateQuery{})
	if err != nil {
		return err
	}
	a.cluster = seen.State.Cluster
	_, _ = a.refresh(ctx, a.currentNode()) // watch retries on failure
	a.watching.Go(a.watch)
	return nil
}

// currentNode returns the node that currently receives the calls.
func (a *failover) currentNode() *selectedNode {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.current
}

// choose replaces the current node, unless another goroutine has done so. Calls in flight move to the new node.
func (a *failover) choose(was *selectedNode, address string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.current != was || a.clients[address] == nil {
		return
	}
	a.current = &selectedNode{Client: a.clients[address], address: address}
	a.current.selected, a.current.end = context.WithCancel(context.Background())
	if was != nil {
		was.end()
	}
}

// directKey marks the context of a call that is meant for one particular node.
type directKey struct{}

// probeContext returns the context for a probe of one node.
func (a *failover) probeContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithValue(ctx, directKey{}, true), a.timing.stalled)
}

// route is the gRPC interceptor that sends a call to the current node. If that node fails, route repeats the call on
// another node.
func (a *failover) route(
	ctx context.Context, method string, q, answer any, own *grpc.ClientConn, invoke grpc.UnaryInvoker,
	opts ...grpc.CallOption,
) error {
	if ctx.Value(directKey{}) != nil {
		return invoke(ctx, method, q, answer, own, opts...)
	}
	for failures := 0; ; {
		n := a.currentNode()
		once, cancel := context.WithCancel(ctx)
		stop := context.AfterFunc(n.selected, cancel)
		err := invoke(once, method, q, answer, n.Conn, opts...)
		stop()
		cancel()
		switch {
		case err == nil || ctx.Err() != nil || a.alive.Err() != nil:
			return err
		case n.selected.Err() != nil:
			continue
		case status.Code(err) == codes.Aborted:
			a.declined.Store(true)
			return err
		case status.Code(err) != codes.Unavailable:
			return err
		}
		tried := a.failOver(ctx, n)
		switch failures++; {
		case n.selected.Err() != nil && failures <= len(tried):
			// Another node was chosen, so retry. The retries are limited, because a node may answer probes but fail
			// every call.
		case len(tried) > 1 && a.outage() != nil:
			return status.Errorf(codes.Unavailable, "all other known nodes are also unreachable (tried %s)",
				strings.Join(tried, ", "))
		default:
			return err
		}
	}
}

// watch checks the current node and refreshes the list of nodes until the client is closed.
func (a *failover) watch() {
	for {
		select {
		case <-a.alive.Done():
			return
		case <-time.After(a.timing.refresh):
		}
		n := a.currentNode()
		switch led, err := a.refresh(a.alive, n); {
		case err != nil, a.declined.Swap(false) && a.probe(a.alive, n.address) != nil:
			a.failOver(a.alive, n)
		case !led && !a.hasLeader(a.alive, n.address):
			a.seekLeader(n)
		case n.address != a.home && a.hasLeader(a.alive, a.home):
			a.choose(n, a.home)
		}
	}
}

// seekLeader switches to another node that knows a leader. If there is none, it switches back to a.home, provided that
// the node there answers.
func (a *failover) seekLeader(from *selectedNode) {
	probes, cancel := context.WithCancel(a.alive)
	defer cancel()
	var probing sync.WaitGroup
	for _, address := range a.addresses() {
		probing.Go(func() {
			if address != from.address && a.hasLeader(probes, address) {
				a.choose(from, address)
				cancel()
			}
		})
	}
	probing.Wait()
	if from.address != a.home && a.probe(probes, a.home) == nil {
		a.choose(from, a.home)
	}
}

func (a *failover) addresses() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Sorted(maps.Keys(a.clients))
}

// refresh asks a node for the list of nodes, and reports whether one of them is the leader.
func (a *failover) refresh(ctx context.Context, n *selectedNode) (led bool, err error) {
	ctx, cancel := a.probeContext(ctx)
	defer cancel()
	nodes, err := n.Nodes(ctx)
	if err != nil {
		return false, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.tried = nil
	for _, node := range nodes {
		led = led || node.Leader
		if node.Address != "" && a.dial(node.Address) == nil {
			a.known[node.Name] = knownNode{node.Address, time.Now()}
		}
	}
	maps.DeleteFunc(a.known, func(_ string, l knownNode) bool { return time.Since(l.at) > a.timing.remember })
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
	return led, nil
}

// probe checks that the node at address belongs to this cluster. A node of another cluster may have taken over the
// address.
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
	if err == nil && seen.State.Cluster != a.cluster {
		return nil, fmt.Errorf("the node at %s belongs to another cluster", address)
	}
	return seen, err
}

// failOver probes all nodes concurrently, and switches to the first node that answers, other than the current one. It
// returns the addresses that it has probed.
func (a *failover) failOver(ctx context.Context, from *selectedNode) []string {
	addresses := a.addresses()
	probes, cancel := context.WithCancel(ctx)
	defer cancel()
	var answered atomic.Bool
	var probing sync.WaitGroup
	for _, address := range addresses {
		probing.Go(func() {
			err := a.probe(probes, address)
			if err == nil || api.Later(err) {
				answered.Store(true)
			}
			if err == nil && address != from.address {
				a.choose(from, address)
				cancel()
			}
		})
	}
	probing.Wait()
	a.mu.Lock()
	defer a.mu.Unlock()
	if answered.Load() {
		a.tried = nil
	} else if ctx.Err() == nil {
		a.tried = addresses
	}
	return addresses
}

// outage returns an error if no node is answering, and nil otherwise. The error lists the addresses that were tried.
func (a *failover) outage() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.tried == nil {
		return nil
	}
	return fmt.Errorf("%w (tried %s): check that the nodes are running and reachable from this "+
		"machine", api.ErrUnreachable,
		strings.Join(a.tried, ", "))
}

// close stops monitoring the nodes and closes all connections.
func (a *failover) close() (err error) {
	a.end()
	a.watching.Wait()
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, c := range a.clients {
		err = errors.Join(err, c.Close())
	}
	return err
}

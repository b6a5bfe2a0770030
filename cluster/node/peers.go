package node

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

var errShutDown = errors.New("this node has shut down")

// peer returns a client for calling the node at the given address.
func (n *Node) peer(address string) (*api.Client, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.peers == nil {
		return nil, errShutDown
	}
	if c := n.peers[address]; c != nil {
		return c, nil
	}
	c, err := api.Dial(address, n.clientTLS, n.identityOptions()...)
	if err == nil {
		n.peers[address] = c
	}
	return c, err
}

// maxHops limits how many times a request is forwarded, typically to a conductor and then to the leader.
const maxHops = 3

// forward sends a request to the other conductors, one at a time, until one of them serves it. Each attempt has its own
// timeout. Otherwise, a former leader that no longer responds could use up all the time.
func forward[A any](ctx context.Context, n *Node, hops int, timeout time.Duration,
	send func(context.Context, *api.Client) (A, error)) (answer A, err error) {
	if hops >= maxHops {
		return answer, noLeader(nil)
	}
	for _, address := range n.conductorAddresses() {
		p, dialErr := n.peer(address)
		if dialErr != nil {
			return answer, dialErr
		}
		attemptCtx, cancel := context.WithTimeout(ctx, timeout)
		answer, err = send(attemptCtx, p)
		cancel()
		if err == nil {
			return answer, nil
		}
		var refused *meta.Refusal
		if errors.As(err, &refused) {
			return answer, err
		}
	}
	return answer, noLeader(err)
}

// conductorAddresses returns the addresses to which this node can forward a request. The leader comes first. The other
// conductors come next, because they can relay the request. Conductors that this node cannot reach are omitted.
func (n *Node) conductorAddresses() []string {
	v, _ := n.views.get()
	leader := v.leader
	if c := n.conductor(); c != nil && c.Leader().ID != "" {
		leader = c.Leader()
	}
	var out []string
	if leader.Address != "" && leader.ID != n.data.identity().ID && !slices.Contains(v.health.CutFrom, leader.Name) {
		out = append(out, leader.Address)
	}
	for _, m := range n.members.all() {
		if m.isConductor() && m.alive() && m.Name != n.cfg.Name && !slices.Contains(out, m.RPC) &&
			!slices.Contains(v.health.CutFrom, m.Name) {
			out = append(out, m.RPC)
		}
	}
	return out
}

// peersToAsk returns the other nodes that might respond to a request. Gossip can be out of date, so the result includes
// nodes that are reported as failed, and Raft voters that gossip has not yet discovered. It omits nodes that have left,
// and nodes whose link to this node is cut.
func (n *Node) peersToAsk() []member {
	all := n.members.all()
	if c := n.conductor(); c != nil {
		for _, v := range c.Members() {
			if !slices.ContainsFunc(all, func(m member) bool { return m.ID == v.ID }) {
				all = append(all, member{
					Name: voterName(v, nil), ID: v.ID, RPC: v.Address, Roles: []string{RoleConductor}, State: api.NodeMissing,
				})
			}
		}
	}
	v, _ := n.views.get()
	return slices.DeleteFunc(all, func(m member) bool {
		return m.ID == n.data.identity().ID || m.State == api.NodeLeft || slices.Contains(v.health.CutFrom, m.Name)
	})
}

// call sends a request to node m, and waits at most peerTimeout for the answer. Do not use call for a request that m
// would forward to another node: the timeout is too short for that.
func call[A any](
	ctx context.Context, n *Node, m member, send func(*api.Client, context.Context) (A, error),
) (A, error) {
	p, err := n.peer(m.RPC)
	if err != nil {
		var none A
		return none, err
	}
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	return send(p, ctx)
}

// callAll asks nodes concurrently, and yields the answers as they arrive. Nodes that fail to answer are left out.
func callAll[A any](
	ctx context.Context, n *Node, nodes []member, send func(*api.Client, context.Context, member) (A, error),
) iter.Seq2[member, A] {
	type answer struct {
		from member
		a    A
		err  error
	}
	return func(yield func(member, A) bool) {
		answers := make(chan answer, len(nodes))
		for _, m := range nodes {
			n.tasks.Go(func() {
				a, err := call(ctx, n, m, func(c *api.Client, ctx context.Context) (A, error) {
					return send(c, ctx, m)
				})
				answers <- answer{m, a, err}
			})
		}
		for range nodes {
			if a := <-answers; a.err == nil && !yield(a.from, a.a) {
				return
			}
		}
	}
}

// noLeader returns the error for a request that found no leader. err is the error from the last node that was tried.
func noLeader(err error) error {
	const text = "the cluster has no leader"
	const advice = `; run "ramaworkshop nodes" to see which conductors are missing and what to do`
	if err == nil || strings.Contains(err.Error(), text) {
		return errors.New(text + advice)
	}
	return fmt.Errorf("%s (%w)%s", text, err, advice)
}

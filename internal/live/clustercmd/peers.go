package clustercmd

import (
	"cmp"
	"context"
	"crypto/tls"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

const (
	// headStart is how long the node that responded last is probed alone, and probeTimeout bounds all probes.
	headStart    = 300 * time.Millisecond
	probeTimeout = 3 * time.Second
)

// peers remembers the nodes of a cluster for the short-lived connections of commands and panes.
type peers struct{ latest atomic.Pointer[nodeList] }

// nodeList is the response of the node at the address from.
type nodeList struct {
	from, cluster string
	addresses     []string
	hasLeader     bool
}

func (p *peers) load() nodeList { return *cmp.Or(p.latest.Load(), &nodeList{}) }

// choose returns the address of a node of the cluster that was first seen at home. It prefers a node that knows a
// leader, because any other may be partitioned. If none responds, it returns home.
func (p *peers) choose(home string, config *tls.Config) string {
	if p == nil {
		return home
	}
	known := p.load()
	addresses := slices.Compact(slices.Sorted(slices.Values(append([]string{home}, known.addresses...))))
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	responses := make(chan *nodeList, len(addresses))
	for _, address := range addresses {
		go func() {
			if address != cmp.Or(known.from, home) {
				select {
				case <-ctx.Done():
				case <-time.After(headStart):
				}
			}
			responses <- probe(ctx, address, config)
		}()
	}
	best := &nodeList{from: home}
	for range addresses {
		if l := <-responses; l != nil && (l.cluster == known.cluster || known.cluster == "") {
			// A node that has just started lists only some of the others.
			l.addresses = slices.Compact(slices.Sorted(slices.Values(append(l.addresses, known.addresses...))))
			p.latest.Store(l)
			best = l
			if l.hasLeader {
				break
			}
		}
	}
	return best.from
}

// probe returns nil if the node does not respond.
func probe(ctx context.Context, address string, config *tls.Config) *nodeList {
	node, err := api.Dial(address, config)
	if err != nil {
		return nil
	}
	defer node.Close()
	seen, err := node.StateNow(ctx, api.StateQuery{})
	if err != nil {
		return nil
	}
	nodes, err := node.Nodes(ctx)
	if err != nil {
		return nil
	}
	l := &nodeList{from: address, cluster: seen.State.Cluster, hasLeader: !status.Nodes(nodes).NoLeader()}
	for _, n := range nodes {
		l.addresses = append(l.addresses, n.Address)
	}
	return l
}

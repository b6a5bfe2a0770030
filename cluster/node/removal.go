package node

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/hashicorp/serf/serf"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// This file makes a node forget the nodes in meta.State.Removed, even if it has missed the announcement of a removal.
// A removed node is forgotten only while it is not running, so that it can join again.

// removedNodes returns the names of the removed nodes. It returns none until a leader has confirmed the node's state,
// because a saved state may list a node that has since rejoined.
func (n *Node) removedNodes() []string {
	if s := n.views.confirmed.Load(); s != nil {
		return s.Removed
	}
	return nil
}

// ReconnectTimeout implements serf.ReconnectTimeoutOverrider. Serf keeps a stopped member for that long, and keeps
// dialing a failed one. Unlike a forced removal, the timeout affects only this node, whose knowledge may be stale.
func (m *members) ReconnectTimeout(member *serf.Member, _ time.Duration) time.Duration {
	if slices.Contains(m.removed(), member.Name) {
		return 0
	}
	return math.MaxInt64
}

// readmit deletes the record of a removal when the node has joined again. It runs on the leader.
func (t *maintainer) readmit(ctx context.Context, c *conductor.Conductor) {
	state := c.State()
	for _, m := range t.members.all() {
		if !m.alive() || !slices.Contains(state.Removed, m.Name) {
			continue
		}
		// Ask the node itself, because a node that missed its failure can still spread the word that it is alive.
		if p, err := call(ctx, t.Node, m, (*api.Client).Conducts); err != nil || p.ID != m.ID {
			continue
		}
		if _, err := t.submit(ctx, &meta.SetRemoved{Node: m.Name}); err != nil {
			t.log.Debug("could not record that node "+m.Name+" has joined again, and will retry", "reason", err)
		}
	}
}

package node

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
)

// Drain implements api.Service. The node saves the Drained flag on its own disk, and other nodes learn of it by gossip.
func (n *Node) Drain(_ context.Context, q *api.Drainage) (api.Empty, error) {
	if q.Name != n.cfg.Name {
		return api.Empty{}, fmt.Errorf("this address now belongs to node %s, not %s", n.cfg.Name, q.Name)
	}
	if err := n.data.updateIdentity(func(i *identity) { i.Drained = q.Drained }); err != nil {
		return api.Empty{}, err
	}
	n.members.announceTag(tagDrained, flagTag(q.Drained))
	n.log.Info("drain status changed", "drained", q.Drained)
	return api.Empty{}, nil
}

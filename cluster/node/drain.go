package node

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
)

// Drain implements api.Service. The node stores the Drained flag locally and spreads it by gossip. The flag is not in
// the Raft log, because conductors of earlier releases cannot apply a new kind of log entry.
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

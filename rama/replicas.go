package rama

import (
	"context"
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// ReplicaInfo describes one replica of a worker.
type ReplicaInfo struct {
	Worker int
	Node   string
	// Role is "leader", "follower", "unavailable" or "unknown". A deposed leader is "unknown" until it reports its
	// state again.
	Role string
	// Term is the Raft term in which the replica was elected leader. It is 0 for a follower.
	Term uint64
}

// Replicas returns the replicas of a module, as recorded by the conductors. After a failure, this information can be a
// few seconds out of date. The result is empty if the replication factor is 1. The cluster must come from OpenCluster.
func (c *Cluster) Replicas(ctx context.Context, module string) ([]ReplicaInfo, error) {
	if err := c.usable(ctx); err != nil {
		return nil, err
	}
	opened, ok := c.c.(*client.Opened)
	if !ok {
		return nil, errors.New("list replicas: an in-process cluster has no nodes: use OpenCluster")
	}
	resp, err := opened.Node().StateNow(ctx, api.StateQuery{})
	if err != nil {
		return nil, fmt.Errorf("list replicas: %w", err)
	}
	m, err := resp.State.Module(module)
	if err != nil {
		return nil, fmt.Errorf("list replicas: %w", err)
	}
	return replicaInfos(m.Now()), nil
}

func replicaInfos(i *meta.Instance) (out []ReplicaInfo) {
	if i == nil {
		return nil
	}
	for worker, group := range i.Replicas {
		for _, r := range group {
			role := "follower"
			switch leader := i.Leader(worker); {
			case r.State != meta.Serving:
				role = "unavailable"
			case leader != nil && leader.ID == r.ID:
				role = "leader"
			case r.Leads.Term > 0:
				role = "unknown"
			}
			out = append(out, ReplicaInfo{worker, r.Node, role, r.Leads.Term})
		}
	}
	return out
}

package torture

import (
	"context"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// awaitHealthy waits until the cluster is healthy, and stores its state in r.state.
func (r *run) awaitHealthy(ctx context.Context) error {
	return await(ctx, "the cluster to recover", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		return r.checkHealth(ctx)
	})
}

// checkHealth checks that every node is a conductor. It also checks each worker's replica group: the group must have a
// leader, and all its followers must have caught up.
func (r *run) checkHealth(ctx context.Context) error {
	c := r.clients[0]
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return err
	}
	r.state = seen.State
	for name, m := range r.state.Modules {
		i := m.Now()
		if i == nil || m.State != meta.Running {
			return fmt.Errorf("module %s is %s: %s", name, m.State, m.Reason)
		}
		for n, w := range i.Workers {
			if w.State != meta.Serving {
				return fmt.Errorf("worker %d of %s is %s: %s", n, name, w.State, w.Reason)
			}
			if up, all := i.Voters(n, meta.Serving), len(i.Processes(n)); up != i.Replication || all != i.Replication {
				return fmt.Errorf("worker %d of %s has %d replicas, of which %d are running voters", n, name, all, up)
			}
		}
	}
	members, err := c.Node().Nodes(ctx)
	if err != nil {
		return err
	}
	if len(members) != len(nodes) {
		return fmt.Errorf("the cluster lists %d nodes", len(members))
	}
	for _, n := range members {
		if n.State != api.NodeAlive || !n.Voter {
			return fmt.Errorf("%s is %s (voter: %t)", n.Name, n.State, n.Voter)
		}
		if n.Leader {
			r.conductor = n.Name
		}
	}
	replicated := func(m *meta.Module, _ meta.Worker) bool { return m.Now().Replicated() }
	// Ask each worker's leader directly whether its followers have caught up. The cluster's metadata may be stale.
	for _, w := range c.Telemetry(ctx, r.state, replicated) {
		if w.Group == nil || len(w.Group.Followers) != len(nodes)-1 ||
			w.Incarnation != r.instance(w.Module).Workers[w.Worker].Incarnation {
			return fmt.Errorf("the leader of worker %d of %s does not report two followers", w.Worker, w.Module)
		}
		for _, f := range w.Group.Followers {
			if !f.Voter || !f.Current {
				return fmt.Errorf("replica %d of worker %d of %s has not caught up", f.ID, w.Worker, w.Module)
			}
		}
	}
	return nil
}

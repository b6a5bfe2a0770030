package client

import (
	"context"
	"encoding/json"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// Follower is one of a worker's non-leader replicas.
type Follower struct {
	meta.Replica
	Module   string
	instance uint64
	store    string
	worker   int
}

// Followers returns the followers of a module's current instance, whether or not they are running.
func Followers(m *meta.Module) (out []Follower) {
	i := m.Now()
	if i == nil || i.Leaving {
		return nil
	}
	for n, group := range i.Replicas {
		leader := i.Leader(n)
		for _, r := range group {
			if leader == nil || r.ID != leader.ID {
				out = append(out, Follower{r, m.Name, i.Number, i.StoreID, n})
			}
		}
	}
	return out
}

// Usage asks followers for their memory and disk usage, and returns one result for each, in the same order.
func (o *Opened) Usage(ctx context.Context, followers []Follower) []telemetry.Usage {
	ctx, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()
	out := make([]telemetry.Usage, len(followers))
	forEachParallel(len(out), func(i int) {
		f := followers[i]
		out[i] = telemetry.Usage{Module: f.Module, Node: f.Node}
		if f.Address == "" || ctx.Err() != nil {
			return
		}
		hello, _ := json.Marshal(Greeting{ // cannot fail
			Module: f.Module, Instance: f.instance, Identity: Identity{Store: f.store}, Telemetry: true,
		})
		got := make(singleResponse, 1)
		l := o.modules.host.Dial(f.Address, ReplicaID(f.instance, f.worker, f.ID), hello, got)
		defer l.Close()
		select {
		case a := <-got:
			if a.err == nil {
				_ = json.Unmarshal(a.b, &out[i]) // treat an invalid response as a missing one
			}
		case <-ctx.Done():
		}
	})
	return out
}

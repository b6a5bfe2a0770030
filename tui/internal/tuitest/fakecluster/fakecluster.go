// Package fakecluster provides the metadata and the telemetry of a cluster for tests.
package fakecluster

import (
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Clock returns the local time s seconds after 09:00 on a fixed day.
func Clock(s int) time.Time { return time.Date(2026, 1, 2, 9, 0, s, 0, time.Local) }

// Cluster returns the nodes and the state of a healthy three-node cluster that runs the module "Words" on two workers.
func Cluster() ([]api.Node, *meta.State) {
	state := &meta.State{Cluster: "one", Version: 1}
	nodes := []api.Node{
		{Name: "node1", State: "alive", Leader: true, Workers: 1}, {Name: "node2", State: "alive", Workers: 1},
		{Name: "node3", State: "alive"},
	}
	ended := Clock(0).Add(216 * time.Millisecond)
	state.Log = []meta.Operation{
		{Number: 1, At: Clock(0), By: "ann", What: "launch", Module: "Words", Ended: &ended},
	}
	state.Modules = map[string]*meta.Module{"Words": {
		Name: "Words", State: meta.Running, Instances: []*meta.Instance{{
			Number: 1, Tasks: 8, Threads: 3,
			Workers: []meta.Worker{
				{Node: "node1", State: meta.Serving, Incarnation: 1},
				{Node: "node2", State: meta.Serving, Incarnation: 1},
			},
			Assignments: []meta.Assignment{{Worker: 0}, {Worker: 1}, {Worker: 0}},
		}},
	}}
	return nodes, state
}

// NextState returns a copy of a state from [Cluster], with the version number incremented. The caller can modify the
// copy's "Words" module without affecting the original.
func NextState(prev *meta.State) *meta.State {
	words := *prev.Modules["Words"]
	words.Instances = nil
	for _, i := range prev.Modules["Words"].Instances {
		c := *i
		c.Workers = append([]meta.Worker{}, i.Workers...)
		c.Replicas = slices.Clone(i.Replicas)
		for n, group := range c.Replicas {
			c.Replicas[n] = slices.Clone(group)
		}
		words.Instances = append(words.Instances, &c)
	}
	state := *prev
	state.Version++
	state.Modules = map[string]*meta.Module{"Words": &words}
	return &state
}

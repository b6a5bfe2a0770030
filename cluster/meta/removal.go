package meta

import "slices"

// maxRemoved bounds State.Removed, and maxNodeName is the length of the longest name that a node can have.
const maxRemoved, maxNodeName = 100, 100

// SetRemoved is the Action that records that a node was removed from the cluster, or that it has joined again.
type SetRemoved struct {
	Node    string `json:"node"`
	Removed bool   `json:"removed"`
}

// rejoinedPrefix and a node's name form a Found.Cluster that stands for the return of a removed node. It occurs in the
// Raft logs that a leader of v0.7.0 or earlier has written for newer nodes.
const rejoinedPrefix = "rejoined:"

func (r *SetRemoved) apply(d *draft) (uint64, error) {
	d.Removed = slices.DeleteFunc(slices.Clone(d.Removed), func(name string) bool { return name == r.Node })
	if r.Removed && len(r.Node) <= maxNodeName {
		d.Removed = append(d.Removed[max(0, len(d.Removed)+1-maxRemoved):], r.Node)
	}
	if len(d.Removed) == 0 {
		d.Removed = nil
	}
	return 0, nil
}

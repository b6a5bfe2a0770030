package meta

import "slices"

// maxRemoved bounds State.Removed, and maxNodeName is the length of the longest name that a node can have.
const maxRemoved, maxNodeName = 100, 100

// SetRemoved is the Action that records that a node was removed from the cluster, or that it has joined again. Earlier
// releases ignore it (see storedCommand.Optional).
type SetRemoved struct {
	Node    string `json:"node"`
	Removed bool   `json:"removed"`
}

// rejoinedPrefix and a node's name form the Found.Cluster that stands for the return of a removed node. A leader of
// v0.7.0 or earlier decodes a SetRemoved as a Found and encodes it again, so only that field reaches the Raft log.
const rejoinedPrefix = "rejoined:"

// stored returns the fields with which r is encoded.
func (r *SetRemoved) stored() any {
	if r.Removed {
		return r
	}
	return struct {
		*SetRemoved
		Found
	}{r, Found{Cluster: rejoinedPrefix + r.Node}}
}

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

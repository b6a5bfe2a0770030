package clusterview

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// addLocal marks killed and partitioned nodes in the snapshot. It looks at the processes on this machine, because the
// cluster takes several seconds to notice a killed node, and cannot tell a kill from a partition.
func (s *Snapshot) addLocal(nodes []*local.Node) {
	var exited []string
	for _, n := range nodes {
		if n.PID == 0 {
			exited = append(exited, n.Name)
		} else if n.Cut && !n.Paused {
			s.Partitioned = append(s.Partitioned, n.Name)
		}
	}
	if exited == nil {
		return
	}
	s.Nodes = slices.Clone(s.Nodes)
	for i, n := range s.Nodes {
		if n.State == api.NodeAlive && slices.Contains(exited, n.Name) {
			s.Nodes[i].State, s.Nodes[i].Leader = api.NodeFailed, false
		}
	}
	s.State, _ = s.State.Observed(nil, exited)
}

// conductorsElecting reports whether the conductors have no leader, but have the quorum to elect one.
func (s *Snapshot) conductorsElecting() bool {
	voters, connected := 0, 0
	for _, n := range s.Nodes {
		if n.Voter {
			if voters++; n.State == api.NodeAlive && !slices.Contains(s.Partitioned, n.Name) {
				connected++
			}
		}
	}
	return status.Nodes(s.Nodes).NoLeader() && 2*connected > voters
}

package webui

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

type conductorsBody struct {
	Cluster string
	Rows    []status.Conductor
	Faults  []string
	Voters  int
	Needed  int // the quorum size
}

// conductorLag describes a conductor's lag in Raft log entries, relative to the conductor with the longest log.
func conductorLag(c status.Conductor) string {
	entries := func(n uint64) string {
		if n == 1 {
			return "1 entry"
		}
		return groupDigits(int64(n)) + " entries"
	}
	text := "up to date"
	if c.Behind > 0 {
		text = entries(c.Behind) + " behind"
	}
	if n := c.Waits(); n > 0 {
		text += ", with " + entries(n) + " to apply"
	}
	return text
}

func (a *pageRequest) conductors() (string, any, error) {
	members := slices.DeleteFunc(slices.Clone(a.nodes), func(n api.Node) bool {
		return n.State == api.NodeLeft && !n.Voter
	})
	b := conductorsBody{Cluster: a.snapshot.State.Cluster, Rows: status.Conductors(a.ctx, members, a.Dial)}
	for _, r := range b.Rows {
		if r.Progress != nil {
			b.Voters = max(b.Voters, r.Progress.Members)
		}
	}
	if s := status.Divergence(b.Rows); s != "" {
		b.Faults = append(b.Faults, s)
	}
	b.Faults = append(b.Faults, a.nodes.Problems()...)
	b.Needed = b.Voters/2 + 1
	return "Conductors", b, nil
}

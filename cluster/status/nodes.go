package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Nodes is the list of a cluster's nodes, as reported by one node.
type Nodes []api.Node

// NoLeader reports whether the list contains no leader.
func (all Nodes) NoLeader() bool {
	return !slices.ContainsFunc(all, func(n api.Node) bool { return n.Leader })
}

// votersKnown reports whether the Voter fields in the list are filled in. The fields are all false if the list came
// from a node that has no Raft configuration.
func (all Nodes) votersKnown() bool {
	return slices.ContainsFunc(all, func(n api.Node) bool { return n.Voter })
}

func isConductor(n api.Node) bool { return slices.Contains(n.Roles, "conductor") }

// Notes returns a suffix for the state of a node, such as ", leader".
func (all Nodes) Notes(n api.Node) string {
	s := ""
	if n.Leader {
		s += ", leader"
	}
	if isConductor(n) && !n.Voter && n.State == api.NodeAlive && all.votersKnown() {
		s += ", not a voter"
	}
	if n.Drained {
		s += ", drained"
	}
	return s + impairmentNotes(n.Impairment)
}

// MissingConductors returns a message for each voting conductor that is not alive. These messages are followed by a
// note on the quorum size, if the size is known.
func (all Nodes) MissingConductors() []string {
	var out []string
	known, voters := all.votersKnown(), 0
	for _, n := range all {
		if !n.Voter && (known || !isConductor(n) || n.State == api.NodeLeft) {
			continue
		}
		voters++
		why := map[string]string{
			api.NodeFailed: "its node is not responding", api.NodeLeft: "its node has stopped",
			api.NodeLeaving: "its node is stopping",
			api.NodeMissing: "the node that you queried has not heard from this conductor since starting up",
		}[n.State]
		if n.State == api.NodeMissing && slices.ContainsFunc(all, func(o api.Node) bool {
			return o.Name == n.Name && o.State == api.NodeAlive
		}) {
			why = "its node is running with a new data directory and cannot vote until a leader adds the node as a voter"
		}
		if why != "" {
			out = append(out, fmt.Sprintf("Conductor %s is missing: %s.", n.Name, why))
		}
	}
	if len(out) == 0 || !known {
		return out
	}
	alive, quorum := voters-len(out), voters/2+1
	s := fmt.Sprintf("Voters alive: %d of %d. A quorum requires %d. Start or reconnect the missing nodes",
		alive, voters, quorum)
	if alive < quorum {
		return append(out, s+`. If a majority is permanently lost, see "ramaworkshop node recover --help".`)
	}
	return append(out, s+`, or remove a permanently lost node with "ramaworkshop node remove NAME".`)
}

// NodeRow summarizes one node for a list of nodes.
type NodeRow struct {
	api.Node
	// Replicas is the number of replicas that are assigned to the node. Leaders is how many of them lead their groups.
	Replicas int `json:"replicas,omitempty"`
	Leaders  int `json:"leading_replicas,omitempty"`
}

// Rows returns a table row for each node. The row counts the replicas and the leaders on that node. s may be nil.
func (all Nodes) Rows(s *meta.State) []NodeRow {
	replicas, leaders := map[string]int{}, map[string]int{}
	for _, m := range cmp.Or(s, &meta.State{}).Modules {
		for _, i := range m.Instances {
			for n, group := range i.Replicas {
				leaders[NodeOf(i, n)]++
				for _, r := range group {
					replicas[r.Node]++
				}
			}
		}
	}
	rows := []NodeRow{}
	for _, n := range all {
		rows = append(rows, NodeRow{n, replicas[n.Name], leaders[n.Name]})
	}
	return rows
}

// ListNodes returns a row for each node of the cluster. The information comes from the node that c is connected to. If
// that node does not know the cluster's state yet, the replica counts are 0.
func ListNodes(ctx context.Context, c *api.Client) ([]NodeRow, error) {
	nodes, err := c.Nodes(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, Answers)
	defer cancel()
	var state *meta.State
	if seen, err := c.StateNow(ctx, api.StateQuery{}); err == nil {
		state = seen.State
	}
	return Nodes(nodes).Rows(state), nil
}

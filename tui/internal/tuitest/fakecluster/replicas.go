package fakecluster

import (
	"strconv"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Replicate gives an instance three workers with three replicas each, in Raft term 2. The replicas are placed
// round-robin on the given number of nodes, starting at index firstNode.
func Replicate(i *meta.Instance, nodes, firstNode int) {
	i.Replication, i.Workers, i.Replicas = 3, make([]meta.Worker, 3), make([][]meta.Replica, 3)
	i.Assignments = []meta.Assignment{{Worker: 0}, {Worker: 1}, {Worker: 2}}
	for n := range i.Workers {
		for r := range 3 {
			node := "node" + strconv.Itoa((firstNode+n+r)%nodes+1)
			i.Replicas[n] = append(i.Replicas[n],
				meta.Replica{ID: uint64(r + 1), Worker: meta.Worker{Node: node, State: meta.Serving, Incarnation: 1}})
		}
		Elect(i, n, 0, 2)
	}
}

// Elect makes the replica with the given index the leader of worker n.
func Elect(i *meta.Instance, n, replica int, term uint64) {
	r := &i.Replicas[n][replica]
	r.Leads = meta.Leadership{Term: term, State: meta.Serving}
	i.Workers[n] = meta.Worker{Node: r.Node, State: meta.Serving, Incarnation: meta.LeaderIncarnation(i.Number, term)}
}

// Lose returns the cluster state that results from losing the given nodes.
func Lose(s *meta.State, nodes ...string) *meta.State {
	next, _ := s.Observed(nil, nodes)
	return next
}

// Counters returns fake telemetry for a module's serving workers, as if they had run for the given number of seconds.
// Worker n processes (n+1)*400 records per second, and has 7*n records queued. All running followers are in sync.
func Counters(m *meta.Module, seconds int) (out []telemetry.Worker) {
	i := m.Now()
	for n, w := range i.Workers {
		if w.State != meta.Serving {
			continue
		}
		stats := task.TopologyStats{Records: int64((n + 1) * 400 * seconds), Behind: int64(7 * n)}
		report := telemetry.Worker{
			Module: m.Name, Instance: i.Number, Worker: n, Incarnation: w.Incarnation,
			Up: time.Duration(seconds) * time.Second, Topologies: []telemetry.Topology{{Kind: telemetry.Stream}},
			Threads: []task.Stats{{Topologies: []task.TopologyStats{stats}}},
		}
		if leader := i.Leader(n); leader != nil {
			report.Group = &telemetry.Group{Term: leader.Leads.Term, Leader: leader.ID}
			for _, r := range i.Replicas[n] {
				if up := r.State == meta.Serving; r.ID != leader.ID {
					f := telemetry.Follower{ID: r.ID, Voter: true, Active: up, Current: up, Lag: uint64(n)}
					report.Group.Followers = append(report.Group.Followers, f)
				}
			}
		}
		out = append(out, report)
	}
	return out
}

package meta

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// load maps each node that accepts new workers to the number of worker processes on it.
type load map[string]int

// loadOf counts the worker processes on each of the given nodes. The processes of excludeModule are not counted.
func (d *draft) loadOf(nodes []string, excludeModule string) load {
	l := load{}
	for _, n := range nodes {
		l[n] = 0
	}
	for name, m := range d.Modules {
		for _, i := range m.Instances {
			for r := range i.processes {
				if _, ok := l[r.Node]; ok && name != excludeModule {
					l[r.Node]++
				}
			}
		}
	}
	return l
}

// pickNode chooses the node for a new process, and increments that node's load. It prefers the lowest rank, breaking
// ties by load and then by name. The rank map may be nil.
//
// Nodes that already host a replica of the group are skipped. If no node is left, the result is "".
func (l load) pickNode(rank map[string]int, group []Replica) (best string) {
	for n := range l {
		if slices.ContainsFunc(group, func(r Replica) bool { return r.Node == n }) {
			continue
		}
		if best == "" || cmp.Or(rank[n]-rank[best], l[n]-l[best], cmp.Compare(n, best)) < 0 {
			best = n
		}
	}
	if best != "" {
		l[best]++
	}
	return best
}

// leadersOf counts the workers that each node normally leads. The workers of excludeModule are not counted.
func (d *draft) leadersOf(excludeModule string) map[string]int {
	leaders := map[string]int{}
	for name, m := range d.Modules {
		if name == excludeModule || m.Now() == nil {
			continue
		}
		i := cmp.Or(m.Next(), m.Now())
		for n := range i.Workers {
			leaders[i.Processes(n)[0].Node]++
		}
	}
	return leaders
}

// ownLeaderWeight makes a module's own leader count for more than all leaders of other modules.
const ownLeaderWeight = 1 << 16

// assign assigns the workers of an instance to nodes. The replicas of a worker get distinct nodes, and the preferred
// leaders are spread evenly. Among equal nodes, the one with the fewest leaders of other modules leads.
func (l load) assign(i *Instance, workers int, leaders map[string]int) {
	i.Workers, i.Replicas = nil, nil
	for range workers {
		w := Worker{Node: l.pickNode(leaders, nil), State: Starting}
		if i.Workers = append(i.Workers, w); i.Replication == 1 {
			continue
		}
		leaders[w.Node] += ownLeaderWeight
		group := []Replica{{ID: FirstReplica, Worker: w}}
		for len(group) < i.Replication {
			group = append(group, Replica{
				ID: Generation(group) + 1, Worker: Worker{Node: l.pickNode(nil, group), State: Starting},
			})
		}
		i.Replicas = append(i.Replicas, group)
	}
}

// Replication has its own action types, because a stored Raft log can contain a plain Launch or Scale that was refused
// for its replication factor. The log must replay with the same refusal.

// LaunchReplicated is a Launch that accepts a replication factor above 1.
type LaunchReplicated struct{ Launch }

func (l *LaunchReplicated) apply(d *draft) (uint64, error) {
	d.allowReplication = true
	return l.Launch.apply(d)
}

// ScaleReplicated is a Scale that accepts a replication factor above 1.
type ScaleReplicated struct{ Scale }

func (s *ScaleReplicated) apply(d *draft) (uint64, error) {
	d.allowReplication = true
	return s.Scale.apply(d)
}

// Replace moves a module's replicas from a node to other nodes. The module keeps serving meanwhile.
type Replace struct {
	Module string   `json:"module"`
	Node   string   `json:"node"`
	Nodes  []string `json:"nodes"` // the nodes to which the replicas may move
}

func (x *Replace) apply(d *draft) (uint64, error) {
	m, _, err := d.successor(x.Module, false)
	if err != nil {
		return 0, err
	}
	i, l := m.Now(), d.loadOf(x.Nodes, "")
	if !i.Replicated() {
		return 0, refuse(ErrParallelism, "module %s has no replicas: move its workers with \"ramaworkshop scale\"", x.Module)
	}
	for n, group := range i.Replicas {
		at := slices.IndexFunc(group, func(r Replica) bool { return r.Node == x.Node && !r.Leaving })
		if at < 0 {
			continue
		}
		to := l.pickNode(nil, group)
		if to == "" {
			return 0, refuse(ErrNodes, "no node can take the replica of worker %d from node %s, because the %s of a worker "+
				`need distinct nodes: add a node with "ramaworkshop serve --join", and then repeat the command`, n, x.Node,
				plural.Count(i.Replication, "replica"))
		}
		d.replace(i, n, at, to)
	}
	d.logFinished(x.Module, "move replicas off node "+x.Node)
	return 0, nil
}

// replace marks the replica at the given index as leaving, and adds a replacement on the given node. The replacement
// takes the same position in the group, because the position determines which replica is the preferred leader.
func (d *draft) replace(i *Instance, worker, index int, node string) {
	group := i.Replicas[worker]
	// Allocate a replica ID that has never been used. The counter d.Last guarantees this even after a cluster recovery.
	d.Last = max(d.Last, Generation(group)) + 1
	group[index].Leaving = true
	i.Replicas[worker] = slices.Insert(group, index, Replica{
		ID: d.Last, Worker: Worker{Node: node, State: Starting}, Joining: true,
	})
}

// replaceDamaged replaces each damaged replica with a new replica on the same node. The old replica's directory is kept
// until a quorum has removed that replica from the group.
func (d *draft) replaceDamaged(m *Module) {
	if m.State != Running {
		return
	}
	i := m.Now()
	for n := range i.Replicas {
		for at := len(i.Replicas[n]) - 1; at >= 0; at-- {
			if r := i.Replicas[n][at]; r.Damaged && r.Opened > 0 && !r.Leaving {
				d.replace(i, n, at, r.Node)
				d.logFinished(m.Name, fmt.Sprintf("replace the damaged replica of worker %d on node %s", n, r.Node))
			}
		}
	}
}

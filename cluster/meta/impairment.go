package meta

import (
	"fmt"
	"maps"
	"slices"
)

// Disk is the condition of the disk with a node's data directory. It is empty while the disk works normally.
type Disk string

// The conditions of a disk.
const (
	DiskSlow    Disk = "slow"    // small writes have been taking unusually long to sync
	DiskStalled Disk = "stalled" // no write has completed for several seconds
)

// Impairment describes the disk and network faults of a running node. The nodes measure it and exchange it directly. It
// is never committed to the Raft log, because the faults themselves may prevent a commit.
type Impairment struct {
	Disk Disk `json:"disk,omitempty"`
	// CutFrom lists the running nodes that this node cannot reach, or that cannot reach it, in sorted order.
	CutFrom []string `json:"cut_from,omitempty"`
}

// IsZero reports whether nothing is wrong.
func (i Impairment) IsZero() bool { return i.Disk == "" && len(i.CutFrom) == 0 }

// Impairments maps the names of the impaired nodes to their faults.
type Impairments map[string]Impairment

// Cut reports whether the link between two nodes is cut.
func (all Impairments) Cut(a, b string) bool { return slices.Contains(all[a].CutFrom, b) }

// Relieves reports whether leadership should move from node "from" to node "to".
//
// Leaders move away from a stalled disk. They also move away from both ends of a cut link, so that they can reach each
// other and all followers. They never move to a node whose disk is slow or stalled, so nothing moves if all nodes share
// one stalled disk.
func (all Impairments) Relieves(to, from string) bool {
	return all[to].Disk == "" && !all.Cut(from, to) &&
		(all[from].Disk == DiskStalled || len(all[to].CutFrom) < len(all[from].CutFrom))
}

// Faults describes each impairment once, with a phrase such as "the disk of node2 has stalled".
func (all Impairments) Faults() (out []string) {
	for _, node := range slices.Sorted(maps.Keys(all)) {
		if disk := all[node].Disk; disk != "" {
			out = append(out, diskFault(node, disk))
		}
		for _, other := range all[node].CutFrom {
			if node < other || !all.Cut(other, node) {
				out = append(out, linkFault(node, other))
			}
		}
	}
	return out
}

func diskFault(node string, disk Disk) string {
	if disk == DiskStalled {
		return fmt.Sprintf("the disk of %s has stalled", node)
	}
	return fmt.Sprintf("the disk of %s is %s", node, disk)
}

func linkFault(a, b string) string {
	return fmt.Sprintf("the link between %s and %s is cut", min(a, b), max(a, b))
}

// WithImpairments returns the state with Instance.Impaired set. Its version stays the same.
func (s *State) WithImpairments(all Impairments) *State {
	next := *s
	next.Modules = maps.Clone(s.Modules)
	d := &draft{State: &next}
	for name := range s.Modules {
		m, _ := d.edit(name) // cannot fail, because the module exists
		for _, i := range m.Instances {
			nodes := i.Nodes()
			i.Impaired = maps.Clone(all)
			maps.DeleteFunc(i.Impaired, func(node string, _ Impairment) bool { return !slices.Contains(nodes, node) })
		}
	}
	return &next
}

// An impaired node may be unable to report on its workers, so the lead conductor submits reports for it. These are
// ordinary Reports, so conductors of all releases apply them in the same way.

// reportFor returns a report that changes only the state of a process.
func (m *Module) reportFor(i *Instance, worker int, r Replica, state WorkerState, why string) *Report {
	return &Report{
		Module: m.Name, Instance: i.Number, Worker: worker, Replica: r.ID, Incarnation: r.Incarnation,
		State: state, Address: r.Address, Reason: why, Damaged: r.Damaged,
	}
}

// Stragglers returns reports that mark stragglers as Lost, and the nodes of those stragglers. A straggler is a replica
// of a leaving instance that still runs after a quorum of each group has exited. Stragglers cannot commit anything, so
// the next instance need not wait for them.
func (m *Module) Stragglers() (reports []*Report, nodes []string) {
	i := m.Now()
	if i == nil || !i.Leaving {
		return nil, nil
	}
	for n, group := range i.Replicas {
		if i.Voters(n, Ended) < i.Quorum() && i.Workers[n].State != Ended {
			return nil, nil
		}
		for _, r := range group {
			if r.State != Ended && r.State != Lost {
				reports = append(reports, m.reportFor(i, n, r, Lost, "it did not stop when the other replicas did"))
				nodes = append(nodes, r.Node)
			}
		}
	}
	return reports, nodes
}

// Obstructed returns a report that fails the module's launch or scaling if an impairment blocks that operation, and
// nil otherwise. Both operations need all of their new processes, and a scaling also needs the workers that it copies
// from.
func (m *Module) Obstructed(all Impairments) *Report {
	var created *Instance
	var needed []string
	switch {
	case m.State == Launching:
		created = m.Now()
	case m.copying():
		created = m.Next()
		for _, w := range m.Now().Workers {
			needed = append(needed, w.Node)
		}
	default:
		return nil
	}
	for _, node := range append(needed, created.Nodes()...) {
		for n, w := range created.Workers {
			group, why := created.Processes(n), ""
			switch {
			case all[node].Disk == DiskStalled:
				why = diskFault(node, DiskStalled)
			case all.Cut(w.Node, node):
				why = linkFault(w.Node, node)
			default:
				continue
			}
			at := max(0, slices.IndexFunc(group, func(r Replica) bool { return r.Node == node }))
			return m.reportFor(created, n, group[at], Down, why)
		}
	}
	return nil
}

package meta

import (
	"fmt"
	"maps"
	"slices"
)

// Disk is the health of the disk that holds a node's data directory. The empty string means healthy.
type Disk string

// The conditions of a disk.
const (
	DiskSlow    Disk = "slow"    // small writes have been taking unusually long to sync
	DiskStalled Disk = "stalled" // no write has completed for several seconds
)

// Impairment describes the disk and network faults of a running node. Nodes exchange this information directly and not
// through the Raft log, because the faults may prevent Raft from committing.
type Impairment struct {
	Disk Disk `json:"disk,omitempty"`
	// CutFrom lists the running nodes that this node cannot reach, or that cannot reach this node. The list is sorted.
	CutFrom []string `json:"cut_from,omitempty"`
}

// IsZero reports whether nothing is wrong.
func (i Impairment) IsZero() bool { return i.Disk == "" && len(i.CutFrom) == 0 }

// Impairments maps the names of the impaired nodes to their faults.
type Impairments map[string]Impairment

// Cut reports whether the link between two nodes is cut.
func (all Impairments) Cut(a, b string) bool { return slices.Contains(all[a].CutFrom, b) }

// Relieves reports whether moving a leader between two nodes would help. All of these must hold:
//   - The new node has a healthy disk.
//   - The old node can reach the new node.
//   - The old node has a stalled disk, or has more cut links than the new node.
func (all Impairments) Relieves(to, from string) bool {
	return all[to].Disk == "" && !all.Cut(from, to) &&
		(all[from].Disk == DiskStalled || len(all[to].CutFrom) < len(all[from].CutFrom))
}

// Faults returns a phrase for each impairment, such as "the disk of node2 has stalled". If two nodes both report that
// they cannot reach each other, that is listed once.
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

// WithImpairments returns a copy of s in which each instance's Impaired field lists the faults of that instance's
// nodes. The state's Version does not change.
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

// An impaired node may be unable to report on its own workers. The functions below create Reports on that node's
// behalf, for the lead conductor to submit.

// reportFor returns a Report that puts a worker or replica process into the given state.
func (m *Module) reportFor(i *Instance, worker int, r Replica, state WorkerState, reason string) *Report {
	return &Report{
		Module: m.Name, Instance: i.Number, Worker: worker, Replica: r.ID, Incarnation: r.Incarnation,
		State: state, Address: r.Address, Reason: reason, Damaged: r.Damaged,
	}
}

// Stragglers finds the replicas of an old instance that are slow to exit. It returns Reports that mark them Lost, and
// the names of their nodes.
//
// It returns nothing until a quorum of every replica group has exited. By then, the stragglers are too few to commit
// writes, so it is safe to stop waiting for them.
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

// Obstructed checks whether a disk or network fault blocks the module's launch or scaling. If so, it returns a Report
// that makes the operation fail. Otherwise it returns nil.
//
// The check covers the nodes of the new workers. During scaling it also covers the nodes of the old workers, from which
// the data is copied.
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
			group, reason := created.Processes(n), ""
			switch {
			case all[node].Disk == DiskStalled:
				reason = diskFault(node, DiskStalled)
			case all.Cut(w.Node, node):
				reason = linkFault(w.Node, node)
			default:
				continue
			}
			at := max(0, slices.IndexFunc(group, func(r Replica) bool { return r.Node == node }))
			return m.reportFor(created, n, group[at], Down, reason)
		}
	}
	return nil
}

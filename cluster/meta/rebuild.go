package meta

import (
	"fmt"
	"strings"
)

// A Reset tells a replica to become the only voter of its Raft group. Rebuild uses this to recover a group that has
// lost its quorum.
type Reset struct {
	Generation uint64 `json:"generation"`
	Term       uint64 `json:"term"`
}

// skippedTerms is how far the Raft term jumps ahead when a replica group is rebuilt. The lost replicas may have reached
// terms that the conductors never saw, and the jump avoids reusing those terms.
const skippedTerms = 1000

// Rebuild is an Action that recovers a module after a loss of quorum. Each affected replica group restarts from one
// surviving replica. Records that the survivor does not have are lost.
type Rebuild struct {
	Module string   `json:"module"`
	Nodes  []string `json:"nodes"` // the nodes available for replicas
}

// Survivor chooses the replica from which to rebuild a worker that has lost its quorum. It picks a running voter,
// preferably the last leader, and returns nil if no voter is running. The second result reports whether the worker
// needs a rebuild at all.
func (i *Instance) Survivor(worker int) (survivor *Replica, needed bool) {
	if !i.Replicated() || i.Leader(worker) != nil || i.Voters(worker, Starting, Serving) >= i.Quorum() {
		return nil, false
	}
	for n, r := range i.Replicas[worker] {
		if r.State == Serving && !r.Joining && (survivor == nil || r.Node == i.Workers[worker].Node) {
			survivor = &i.Replicas[worker][n]
		}
	}
	return survivor, true
}

func (x *Rebuild) apply(d *draft) (uint64, error) {
	m, _, err := d.successor(x.Module, false)
	if err != nil {
		return 0, err
	}
	i, l := m.Now(), d.loadOf(x.Nodes, "")
	var rebuilt []string
	for n := range i.Replicas {
		survivor, needed := i.Survivor(n)
		if !needed {
			continue
		} else if survivor == nil {
			return 0, refuse(ErrNodes, "no replica of worker %d of module %s is running: start one of their nodes, or destroy "+
				"the module and restore it from a backup", n, x.Module)
		}
		d.Last = max(d.Last, Generation(i.Replicas[n]))
		group := []Replica{*survivor}
		for len(group) < i.Replication {
			node := l.pickNode(nil, group)
			if node == "" {
				return 0, refuse(ErrNodes, "module %s needs %d nodes for its replicas: add nodes with "+
					`"ramaworkshop serve --join", and then repeat the command`, x.Module, i.Replication)
			}
			d.Last++
			group = append(group, Replica{ID: d.Last, Worker: Worker{Node: node, State: Starting}, Joining: true})
		}
		term := i.Workers[n].Incarnation - min(i.Workers[n].Incarnation, LeaderIncarnation(i.Number, 0))
		group[0].Leaving, group[0].Reset = false, Reset{Generation: d.Last, Term: term + skippedTerms}
		i.Replicas[n], rebuilt = group, append(rebuilt, fmt.Sprintf("worker %d from node %s", n, survivor.Node))
		i.deriveWorker(n)
	}
	if len(rebuilt) == 0 {
		return 0, refuse(ErrNodes, "no worker of module %s has lost a majority of its replicas, so there is nothing to "+
			"rebuild", x.Module)
	}
	d.logFinished(x.Module, "rebuild "+strings.Join(rebuilt, ", "))
	return 0, nil
}

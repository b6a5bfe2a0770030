package meta

import (
	"fmt"
	"slices"
	"strings"
)

// A Reset tells a replica to become the only voter of its Raft group. Rebuild uses this to recover a group that has
// lost its quorum.
type Reset struct {
	Generation uint64 `json:"generation"`
	Term       uint64 `json:"term"`
}

// RestartsToRebuild is the reason with which a replica's process exits to apply a Reset.
const RestartsToRebuild = "the replica restarts to rebuild its group"

// skippedTerms is how far the Raft term jumps ahead when a replica group is rebuilt. The lost replicas may have reached
// terms that the conductors never saw, and the jump avoids reusing those terms.
const skippedTerms = 1000

// Rebuild is an Action that recovers a module after a loss of quorum. Each affected replica group restarts from one
// surviving replica. Records that the survivor does not have are lost.
type Rebuild struct {
	Module string   `json:"module"`
	Nodes  []string `json:"nodes"` // the nodes available for replicas
}

// usable reports whether a replica has its data, so that it can vote whenever its process runs.
func (r Replica) usable() bool { return r.State != Lost && (!r.Damaged || r.State == Serving) }

// rebuilding reports whether the rebuild of a worker is in progress.
func (i *Instance) rebuilding(worker int) bool {
	return slices.ContainsFunc(i.Processes(worker), func(r Replica) bool { return r.Reset.Term != 0 })
}

// LostQuorum reports whether a worker has too few replicas with data for a quorum. Restarting them does not help.
//
// While replicas are being replaced, the group may have changed its voters without reporting it. A worker without a
// leader therefore needs a quorum in every generation that it may have reached.
func (i *Instance) LostQuorum(worker int) bool {
	return i.Replicated() && i.Leader(worker) == nil && slices.ContainsFunc(i.Replicas[worker], func(r Replica) bool {
		return usableMembers(i.Replicas[worker], r.ID) < i.Quorum()
	})
}

// usableMembers counts the usable replicas among a group's members as of the given Generation. It relies on the order
// of the group: each replica directly precedes the one that it replaces.
func usableMembers(group []Replica, generation uint64) (count int) {
	for n, r := range group {
		addedLater := r.ID > generation && n+1 < len(group) && group[n+1].Leaving
		replaced := r.Leaving && n > 0 && group[n-1].ID <= generation
		if r.usable() && !addedLater && !replaced {
			count++
		}
	}
	return count
}

func (i *Instance) anyWorker(f func(worker int) bool) bool {
	for n := range i.Workers {
		if f(n) {
			return true
		}
	}
	return false
}

// Rebuildable reports whether a worker has lost its quorum, and every such worker has a running survivor.
func (i *Instance) Rebuildable() bool {
	return i.anyWorker(i.LostQuorum) && !i.anyWorker(func(n int) bool {
		survivor, _ := i.Survivor(n)
		return i.LostQuorum(n) && survivor == nil
	})
}

// lacksData reports whether no voter of a worker is available with its data.
func (i *Instance) lacksData(worker int) bool {
	return !slices.ContainsFunc(i.Processes(worker), func(r Replica) bool { return r.usable() && !r.Joining })
}

// Survivor chooses the replica from which to rebuild a worker that has lost its quorum. It picks a running voter,
// preferably an undamaged one and then the last leader, and returns nil if no voter is running. The second result
// reports whether the worker needs a rebuild at all.
func (i *Instance) Survivor(worker int) (survivor *Replica, needed bool) {
	switch {
	case !i.anyWorker(i.LostQuorum): // the operator may also give up on replicas that keep exiting
		return i.runningVoter(worker)
	case !i.LostQuorum(worker):
		return nil, false
	}
	rank := func(r *Replica) int {
		switch {
		case r.Damaged:
			return 0
		case r.Node == i.Workers[worker].Node:
			return 3
		case r.Leaving: // the group may already have removed it
			return 1
		}
		return 2
	}
	for n := range i.Replicas[worker] {
		r := &i.Replicas[worker][n]
		if r.State == Serving && !r.Joining && (survivor == nil || rank(r) > rank(survivor)) {
			survivor = r
		}
	}
	return survivor, true
}

// runningVoter is Survivor as of revision 0.
func (i *Instance) runningVoter(worker int) (survivor *Replica, needed bool) {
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
	if m, err := d.edit(x.Module); err == nil && d.revision > 0 && m.Next() != nil {
		d.failInstance(m, m.Next(), "the operation was canceled by a rebuild")
	}
	m, original, err := d.successor(x.Module, d.revision > 0)
	if err != nil {
		return 0, err
	}
	i, l := m.Now(), d.loadOf(x.Nodes, "")
	var rebuilt []string
	for n := range i.Replicas {
		survivor, needed := original.runningVoter(n)
		if d.revision > 0 {
			survivor, needed = original.Survivor(n)
		}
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

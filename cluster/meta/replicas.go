package meta

import (
	"fmt"
	"slices"
)

// In a replicated module, each worker is a Raft group of replicas. The conductors decide which replicas should exist,
// but the group itself manages its voters and elects its leader. The entry in Instance.Workers describes the current
// leader, so that clients and operations can treat the group like a single unreplicated worker.

// Replica is a process that keeps a copy of a worker's data.
type Replica struct {
	// ID identifies the replica within its Raft group, and is never reused. The ID is tied to the replica's data
	// directory, and so stays the same across module updates.
	ID uint64 `json:"id"`
	// The embedded Worker describes the replica's process. The state Serving means that the replica takes part in its
	// Raft group, as either the leader or a follower.
	Worker
	Leads Leadership `json:"leads,omitzero"`
	// Opened identifies the last process that opened the replica's data directory, by its Worker.Incarnation. It is 0
	// if the directory has never been opened.
	Opened uint64 `json:"opened,omitempty"`
	// Damaged is set if the replica's data directory was found to be missing, corrupt or outdated. The process can keep
	// running despite the damage, so its state may still be Serving.
	Damaged bool `json:"damaged,omitempty"`
	// CannotRun is set if a replica is Down because it has reported that it cannot run the module.
	CannotRun bool `json:"cannot_run,omitempty"`
	// These flags are set while one replica replaces another. Joining marks the new replica until it becomes a voter.
	// Leaving marks the old replica until it is removed.
	Joining bool `json:"joining,omitempty"`
	Leaving bool `json:"leaving,omitempty"`
	// Reset is set on the surviving replica of a Raft group that has lost its quorum. It tells the replica to become
	// the only voter (see Rebuild), and is cleared when the group is complete again.
	Reset Reset `json:"reset,omitzero"`
}

// Leadership is what a replica reports while it leads. It is zero for a follower.
type Leadership struct {
	Term uint64 `json:"term"`
	// In a replica group, only the leader runs the worker. State is the state of that worker.
	State WorkerState `json:"state"`
	// Settled is the Generation of the group's members. It is 0 while members are being added or removed.
	Settled uint64 `json:"settled,omitempty"`
}

// Health is what a running replica reports about its data. It is zero if nothing is wrong.
type Health struct {
	// Damaged is set if the replica has to be replaced.
	Damaged bool   `json:"damaged,omitempty"`
	Reason  string `json:"reason,omitempty"`
}

// DataDamaged is the prefix of Worker.Reason when an unreplicated worker has found damaged data. The worker may still
// be running.
const DataDamaged = "its data is damaged"

// NoUndamagedCopy is the advice shown when every copy of a running worker's data is damaged.
const NoUndamagedCopy = "Try to take a backup. If that fails, export what can still be read, and restore an earlier " +
	"backup."

// If a replica finds that it has diverged from its Raft group, it writes a file named DivergedFile to its directory.
// That directory is then never deleted, because it may hold the only copy of acknowledged writes.
const DivergedFile = "DIVERGED"

// FirstReplica is the ID of the replica that bootstraps its group.
const FirstReplica = 1

// LeaderIncarnation computes the Worker.Incarnation of a replicated worker. It combines the instance number and the
// Raft term, so each new leader gets a higher value.
func LeaderIncarnation(instance, term uint64) uint64 { return instance<<32 | term }

// Generation returns a number that grows whenever a replica group is assigned different members. It is simply the
// highest replica ID, because every such change adds a replica with a higher ID.
func Generation(group []Replica) (generation uint64) {
	for _, r := range group {
		generation = max(generation, r.ID)
	}
	return generation
}

// Preferred returns the ID of a group's preferred leader: the first replica that is not leaving. The replicas within
// each group are ordered so that a module's preferred leaders are spread across the nodes.
func Preferred(group []Replica) uint64 {
	for _, r := range group {
		if !r.Leaving {
			return r.ID
		}
	}
	return 0
}

// Replicated reports whether the instance's workers have replicas.
func (i *Instance) Replicated() bool { return i.Replicas != nil }

// Processes returns the replicas of a worker. For an unreplicated worker, it returns a single Replica with the ID 0.
func (i *Instance) Processes(worker int) []Replica {
	if i.Replicated() {
		return i.Replicas[worker]
	}
	return []Replica{{Worker: i.Workers[worker]}}
}

// processes yields the processes of all workers.
func (i *Instance) processes(yield func(Replica) bool) {
	for n := range i.Workers {
		for _, r := range i.Processes(n) {
			if !yield(r) {
				return
			}
		}
	}
}

// Nodes returns the sorted names of the nodes that have a process of the instance.
func (i *Instance) Nodes() (names []string) {
	for r := range i.processes {
		names = append(names, r.Node)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Leader returns the leader among a worker's replicas, or nil if there is none. It ignores a replica that claims
// leadership in an outdated Raft term.
func (i *Instance) Leader(worker int) (leader *Replica) {
	if !i.Replicated() {
		return nil
	}
	latest := i.Workers[worker].Incarnation
	for n, r := range i.Replicas[worker] {
		if at := LeaderIncarnation(i.Number, r.Leads.Term); r.State == Serving && r.Leads.Term > 0 && at >= latest {
			leader, latest = &i.Replicas[worker][n], at
		}
	}
	return leader
}

// Quorum returns how many replicas of a worker must be running for the worker to serve.
func (i *Instance) Quorum() int { return i.Replication/2 + 1 }

// Voters returns how many voting replicas of a worker are in one of the given states.
func (i *Instance) Voters(worker int, states ...WorkerState) (count int) {
	for _, r := range i.Processes(worker) {
		if !r.Joining && slices.Contains(states, r.State) {
			count++
		}
	}
	return count
}

// deriveWorker recomputes a replicated worker's entry in i.Workers from the states of its replicas.
func (i *Instance) deriveWorker(worker int) {
	w, group := &i.Workers[worker], i.Replicas[worker]
	if l := i.Leader(worker); l != nil {
		*w = Worker{l.Node, l.Leads.State, l.Address, LeaderIncarnation(i.Number, l.Leads.Term), l.Reason}
		return
	}
	w.State, w.Address, w.Reason = Starting, "", ""
	if down := slices.IndexFunc(group, func(r Replica) bool { return r.State == Down }); down >= 0 {
		w.Reason = fmt.Sprintf("the replica on %s is down: %s", group[down].Node, group[down].Reason)
	}
	exists := func(states ...WorkerState) bool {
		return slices.ContainsFunc(group, func(r Replica) bool { return slices.Contains(states, r.State) })
	}
	switch up := i.Voters(worker, Starting, Prepared, Serving); {
	case !exists(Starting, Prepared, Serving, Down, Ended):
		w.State, w.Reason = Lost, "the nodes of all its replicas are unavailable"
	case !exists(Starting, Prepared, Serving, Down):
		w.State = Ended
	case i.Voters(worker, Prepared) >= i.Quorum():
		w.State = Prepared
	case up < i.Quorum() && !i.Leaving:
		w.State, w.Reason = Down, fmt.Sprintf("no quorum: it needs %d of its %d replicas, but has %d%s", i.Quorum(),
			i.Replication, up, reasonSuffix(w.Reason))
	}
}

// resetProcesses prepares a new instance that reuses the previous instance's data, as in an update. It marks the
// workers and replicas as Starting, and keeps them on the same nodes. Lost replicas stay Lost.
func (i *Instance) resetProcesses() {
	for n, w := range i.Workers {
		i.Workers[n] = Worker{Node: w.Node, State: Starting}
	}
	for _, group := range i.Replicas {
		for n := range group {
			r := &group[n]
			if r.Leads, r.Damaged, r.Address, r.Incarnation = (Leadership{}), false, "", 0; r.State != Lost {
				r.State, r.Reason = Starting, ""
			}
		}
	}
}

// replacing reports whether any of the instance's replicas is being replaced.
func (i *Instance) replacing() bool {
	for r := range i.processes {
		if r.Joining || r.Leaving {
			return true
		}
	}
	return false
}

// replica returns the replica that a report is about, or nil.
func (i *Instance) replica(r *Report) *Replica {
	if !i.Replicated() {
		return nil
	}
	group := i.Replicas[r.Worker]
	if at := slices.IndexFunc(group, func(x Replica) bool { return x.ID == r.Replica }); at >= 0 {
		return &group[at]
	}
	return nil
}

// applyReport updates a replica from its report.
func (x *Replica) applyReport(r *Report) {
	x.Worker = Worker{x.Node, r.State, r.Address, r.Incarnation, r.Reason}
	x.Leads, x.Damaged, x.CannotRun = r.Leads, r.Damaged, r.CannotRun
}

// applyToReplica applies a replica's report to the replicated instance i.
func (r *Report) applyToReplica(d *draft, m *Module, i *Instance) error {
	x := i.replica(r)
	switch {
	case x == nil:
		return refuse(ErrNotFound, "worker %d of module %s has no replica %d", r.Worker, r.Module, r.Replica)
	case r.Incarnation < x.Incarnation:
		return r.outdatedError()
	}
	before, wasLeader, node := i.Workers[r.Worker], i.Leader(r.Worker) == x, x.Node
	crashed := r.State == Down || r.State == Ended && r.Reason != "" || x.Incarnation > 0 && r.Incarnation > x.Incarnation
	if x.applyReport(r); r.State == Serving {
		x.Opened = r.Incarnation
	}
	if group := i.Replicas[r.Worker]; i.Leader(r.Worker) == x && r.Leads.Settled == Generation(group) {
		wasReplacing := i.replacing()
		group = slices.DeleteFunc(group, func(x Replica) bool { return x.Leaving })
		for n := range group {
			group[n].Joining, group[n].Reset = false, Reset{}
		}
		if i.Replicas[r.Worker] = group; wasReplacing && !i.replacing() {
			d.completeOperations(m.Name)
		}
	}
	i.deriveWorker(r.Worker)
	w := i.Workers[r.Worker]
	i.bumpEpochs(r.Worker, before)

	switch reason := describeWorker(r.Worker, node) + ": " + r.Reason; {
	case m.copying() && crashed && (i == m.Next() || wasLeader):
		d.failInstance(m, m.Next(), r.stoppedWhileCopying(node))
	case m.copying() && i == m.Now() && w.Incarnation != before.Incarnation:
		d.failInstance(m, m.Next(),
			fmt.Sprintf("worker %d changed its leader while data was being copied; retry the operation", r.Worker))
	case r.requiresRollback(m, i):
		d.rollBack(m, i, reason)
	case r.State == Down && (r.Refuses || m.State == Launching || w.State == Down):
		d.failInstance(m, i, reason)
	}
	return nil
}

// markReplicasLost marks the replicas on a node as Lost. The result is true if a launch, update or scaling in progress
// must fail because of the loss.
func (i *Instance) markReplicasLost(m *Module, node string) (fatal bool) {
	for n, group := range i.Replicas {
		leader := i.Leader(n)
		for at := range group {
			if r := &group[at]; r.Node == node {
				r.State, r.Reason, r.Leads = Lost, reasonNodeLost, Leadership{}
				fatal = fatal || m.State == Launching || m.copying() && (i == m.Next() || r == leader)
			}
		}
		i.deriveWorker(n)
		fatal = fatal || i.Workers[n].State == Down || i.Workers[n].State == Lost
	}
	return fatal
}

package journal

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// ReplicaState is the Raft state of one replica of a worker. Replicas are numbered from 1.
type ReplicaState struct {
	Module string `json:"module"`
	Worker int    `json:"worker"`
	ID     int    `json:"replica"`
	// Role is "leader", "follower", "candidate", RolePreCandidate or RoleDown.
	Role        string `json:"role"`
	Partitioned bool   `json:"partitioned"`
	Term        int64  `json:"term"`
	// Vote is the ID of the candidate that this replica voted for in Term, or 0 if it has not voted.
	Vote int `json:"vote"`
	// Last is the last index of the replica's log.
	Last int64 `json:"last"`
	// Commit is the replica's commit index.
	Commit int64 `json:"commit"`
	// LastTerms holds the Raft terms of the last three log entries, newest first. A missing entry has the term 0.
	LastTerms [3]int64 `json:"last_terms"`
}

// Some of the values of ReplicaState.Role.
const (
	RoleLeader       = "leader"
	RolePreCandidate = "pre-candidate" // the replica is asking whether it could win an election
	RoleDown         = "down"
)

// These constants are the actions of a replica. A journal entry of kind Replica has one of them in Entry.Why.
const (
	// ReplicaTimesOut means that the replica has not heard from a leader, and asks the others whether they would vote
	// for it (Raft's pre-vote).
	ReplicaTimesOut = "times-out"
	// ReplicaCampaigns means that the replica starts an election in a new term.
	ReplicaCampaigns = "campaigns"
	// ReplicaVotes means that the replica votes for another replica.
	ReplicaVotes = "votes"
	// ReplicaSeesTerm means that the replica moves to a higher term without voting.
	ReplicaSeesTerm = "sees-term"
	// ReplicaWins means that the replica becomes the leader.
	ReplicaWins = "wins"
	// ReplicaFollows means that the replica hears from a leader. Entry.Vals[0] is the leader's ID.
	ReplicaFollows = "follows"
	// ReplicaServes means that the replica starts the worker's threads.
	ReplicaServes = "serves"
	// ReplicaStepsDown means that the replica stops being the leader. Entry.Vals[0] is the term in which it led.
	ReplicaStepsDown = "steps-down"
	// ReplicaKeeps means that the replica commits the pending writes of a former leader. Entry.Thread and Entry.Cause
	// identify the turn that made the writes.
	ReplicaKeeps = "keeps"
	// ReplicaDiscards means that the replica permanently discards the pending writes of a former leader.
	ReplicaDiscards = "discards"
	// ReplicaReceives means that a new leader receives the client's unanswered requests, which the client has resent.
	// Entry.Vals[0] is the number of requests.
	ReplicaReceives = "receives"
	// ReplicaFences means that the replica drops messages sent by a former leader of another worker. Entry.Vals holds
	// the sender's worker number and Raft term.
	ReplicaFences = "fences"
	// ReplicaCrashes means that the replica crashes.
	ReplicaCrashes = "crashes"
	// ReplicaRestarts means that the replica restarts from its disk.
	ReplicaRestarts = "restarts"
	// ReplicaPartitioned means that the replica loses contact with the other replicas and workers.
	ReplicaPartitioned = "partitioned"
	// ReplicaReconnects means that the replica regains contact after a network partition.
	ReplicaReconnects = "reconnects"
	// ReplicaCatchesUp means that the replica reaches the leader's commit index after a fault.
	ReplicaCatchesUp = "catches-up"
)

type replicaKey struct{ worker, id int }

// NoteReplicas attaches replica states to the next entry that is recorded. If a replica is noted more than once, only
// its latest state is kept.
func (r *Recorder) NoteReplicas(states ...ReplicaState) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.replicas = mergeStates(r.replicas, states)
}

func mergeStates(states, newer []ReplicaState) []ReplicaState {
	for _, s := range newer {
		states = append(slices.DeleteFunc(states, func(o ReplicaState) bool {
			return o.Module == s.Module && o.Worker == s.Worker && o.ID == s.ID
		}), s)
	}
	return states
}

// replicaFields is the number of values that encodeReplicas writes for each state.
const replicaFields = 12

func encodeReplicas(states []ReplicaState) any {
	if len(states) == 0 {
		return nil
	}
	var out []any
	for _, s := range states {
		out = append(out, s.Module, int64(s.Worker), int64(s.ID), s.Role, s.Partitioned, s.Term, int64(s.Vote), s.Last,
			s.Commit, s.LastTerms[0], s.LastTerms[1], s.LastTerms[2])
	}
	return value.NewList(out...)
}

func (f *fields) replicas() (out []ReplicaState) {
	l, _ := f.next().(*value.List)
	in := fields{d: f.d, l: l}
	for range l.Len() / replicaFields {
		out = append(out, ReplicaState{
			in.text(), in.int(), in.int(), in.text(), in.bool(), in.long(), in.int(), in.long(), in.long(),
			[3]int64{in.long(), in.long(), in.long()},
		})
	}
	f.bad = f.bad || in.bad
	return out
}

// Subject returns the new state of the replica that e is about. e.Kind must be Replica.
func (e *Entry) Subject() ReplicaState {
	for _, s := range e.Replicas {
		if s.Module == e.Module && s.Worker == e.Partition && s.ID == e.To {
			return s
		}
	}
	return ReplicaState{}
}

// Groups returns the states of the module's replicas, with one slice per worker. Each slice is sorted by replica ID.
// The result is nil if the module is not replicated.
func (m *Module) Groups() (out [][]ReplicaState) {
	for _, s := range slices.SortedFunc(maps.Values(m.replicas), func(a, b ReplicaState) int {
		return cmp.Compare(a.ID, b.ID)
	}) {
		for len(out) <= s.Worker {
			out = append(out, nil)
		}
		out[s.Worker] = append(out[s.Worker], s)
	}
	return out
}

func (f *Fold) noteReplicas(e *Entry) {
	for _, s := range e.Replicas {
		if m := f.Modules[s.Module]; m != nil {
			put(f.past, m.replicas, replicaKey{s.Worker, s.ID}, s)
		}
	}
}

// failOver updates the module's state for a change of leader.
func (m *Module) failOver(e *Entry) {
	// A new leader has taken over this worker. Any hops that were on their way to or from the old leader are lost.
	if e.Why == ReplicaServes {
		workers := max(1, len(m.Groups()))
		onWorker := func(task int) bool { return task%m.Threads%workers == e.Partition }
		m.lose(func(h *Entry) bool { return onWorker(h.Task) || onWorker(h.To) })
	}
	if e.Why != ReplicaKeeps && e.Why != ReplicaDiscards {
		return
	}
	for task := e.Thread; task < m.Tasks; task += m.Threads {
		for _, p := range m.PStates {
			if old, ok := p.undo[task]; ok && p.Wrote[task].ID >= e.Cause {
				if drop(m.past, p.undo, task); e.Why == ReplicaDiscards {
					put(m.past, p.Tasks, task, old)
				}
			}
		}
		for _, d := range m.Depots {
			rs := d.Records[task]
			if i := slices.IndexFunc(rs, func(r Record) bool { return r.Entry >= e.Cause }); i >= 0 && e.Why == ReplicaDiscards {
				put(m.past, d.Records, task, slices.Clone(rs[:i]))
			}
		}
	}
}

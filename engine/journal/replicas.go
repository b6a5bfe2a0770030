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
	// LastTerms holds the terms of the log entries at the indexes Last, Last-1 and Last-2. The term of a missing entry
	// is 0.
	LastTerms [3]int64 `json:"last_terms"`
}

// These are some of the values of ReplicaState.Role.
const (
	RoleLeader       = "leader"
	RolePreCandidate = "pre-candidate" // the replica is asking whether it could win an election
	RoleDown         = "down"
)

// These are the values of Entry.Why in a Replica entry. Each names an action of the replica. In the comments below,
// Vals, Thread and Cause are fields of the Entry.
const (
	ReplicaTimesOut    = "times-out"   // asks for pre-votes, because it has not heard from a leader
	ReplicaCampaigns   = "campaigns"   // starts an election in a new term
	ReplicaVotes       = "votes"       // votes for another replica
	ReplicaSeesTerm    = "sees-term"   // moves to a higher term without voting
	ReplicaWins        = "wins"        // becomes the leader
	ReplicaFollows     = "follows"     // hears from a leader, whose ID is Vals[0]
	ReplicaServes      = "serves"      // starts the worker's threads
	ReplicaStepsDown   = "steps-down"  // stops being the leader of term Vals[0]
	ReplicaKeeps       = "keeps"       // commits a former leader's pending turn (see Thread and Cause)
	ReplicaDiscards    = "discards"    // permanently discards a former leader's pending turn
	ReplicaReceives    = "receives"    // receives the waiting client requests; Vals[0] is the count
	ReplicaFences      = "fences"      // drops messages that worker Vals[0] sent in term Vals[1]
	ReplicaCrashes     = "crashes"     // crashes
	ReplicaRestarts    = "restarts"    // restarts from its disk
	ReplicaPartitioned = "partitioned" // loses contact with the other replicas and workers
	ReplicaReconnects  = "reconnects"  // regains contact after a network partition
	ReplicaCatchesUp   = "catches-up"  // reaches the leader's commit index after a fault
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

// Subject returns the state of the replica that performed the action in e, as of just after that action. e.Kind must be
// Replica.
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
	// A new leader has started the worker's threads. Mark the in-flight hops from and to this worker as lost.
	if e.Why == ReplicaServes {
		workers := max(1, len(m.Groups()))
		here := func(task int) bool { return task%m.Threads%workers == e.Partition }
		m.lose(func(h *Entry) bool { return here(h.Task) || here(h.To) })
	}
	if e.Why != ReplicaKeeps && e.Why != ReplicaDiscards {
		return
	}
	for task := e.Thread; task < m.Tasks; task += m.Threads {
		for _, p := range m.PStates {
			if was, ok := p.undo[task]; ok && p.Wrote[task].ID >= e.Cause {
				if drop(m.past, p.undo, task); e.Why == ReplicaDiscards {
					put(m.past, p.Tasks, task, was)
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

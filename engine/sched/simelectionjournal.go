package sched

import (
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/replica"
)

// This file records each step of an election in the journal. Heartbeats and routine commits get no entries of their
// own. Instead, the updated log positions are attached to the next journal entry.

func (r *simReplica) state() journal.ReplicaState {
	s := &r.status
	out := journal.ReplicaState{
		Module: r.w.g.env.Program.Name, Worker: r.w.id, ID: int(r.id), Role: string(s.Role), Partitioned: r.partitioned(),
		Term: int64(s.Term), Vote: int(s.Vote), Last: int64(s.Last), Commit: int64(s.Commit),
	}
	for back, term := range s.Tail {
		out.LastTerms[back] = int64(term)
	}
	switch {
	case r.node == nil:
		out.Role = journal.RoleDown
	case s.Role == replica.RoleCandidate && r.preVoting:
		out.Role = journal.RolePreCandidate
	}
	return out
}

func (w *simWorker) states() (out []journal.ReplicaState) {
	for _, r := range w.replicas {
		out = append(out, r.state())
	}
	return out
}

// journal adds e to the journal, together with the current state of all replicas in the group.
func (r *simReplica) journal(e journal.Entry) {
	g := r.w.g
	if g.env.Journal == nil {
		return
	}
	e.Kind, e.Module, e.Millis = journal.Replica, g.env.Program.Name, g.sim.now+g.sim.ahead
	e.Partition, e.To, e.Replicas = r.w.id, int(r.id), r.w.states()
	if g.repl.starting {
		g.repl.startupEntries = append(g.repl.startupEntries, e)
	} else {
		g.env.Journal.Add(e)
	}
}

// journalChange adds journal entries for the changes in the replica's status since prev.
func (r *simReplica) journalChange(prev replica.Status) {
	g, cur := r.w.g, &r.status
	if g.env.Journal == nil {
		return
	}
	step := func(why string, vals ...any) { r.journal(journal.Entry{Why: why, Vals: vals}) }
	if prev.Role == replica.RoleLeader && cur.Role != replica.RoleLeader {
		step(journal.ReplicaStepsDown, int64(prev.Term))
	}
	switch candidate := cur.Role == replica.RoleCandidate; {
	case cur.Role == replica.RoleLeader && prev.Role != replica.RoleLeader:
		step(journal.ReplicaWins)
	case candidate && cur.Term > prev.Term:
		r.preVoting = false
		step(journal.ReplicaCampaigns)
	case candidate && prev.Role != replica.RoleCandidate:
		r.preVoting = true
		step(journal.ReplicaTimesOut)
	case cur.Vote != 0 && (cur.Vote != prev.Vote || cur.Term > prev.Term):
		step(journal.ReplicaVotes)
	case cur.Role == replica.RoleFollower && cur.Leader != 0 && (cur.Term != r.followedTerm || prev.Role != cur.Role):
		r.followedTerm = cur.Term
		step(journal.ReplicaFollows, int64(cur.Leader))
	case cur.Term > prev.Term && prev.Role != replica.RoleLeader:
		step(journal.ReplicaSeesTerm)
	}
	if t := r.w.current; r.lagging && t != nil && cur.Term == t.number && cur.Commit >= t.replica.status.Commit {
		if r.lagging = false; t.replica != r {
			step(journal.ReplicaCatchesUp)
		}
	}
	if (cur.Last != prev.Last || cur.Commit != prev.Commit || cur.Tail != prev.Tail) && !g.repl.starting {
		g.env.Journal.NoteReplicas(r.state())
	}
}

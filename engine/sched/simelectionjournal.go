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

// journalChange adds journal entries for the differences between the replica's earlier status and its current status.
func (r *simReplica) journalChange(was replica.Status) {
	g, is := r.w.g, &r.status
	if g.env.Journal == nil {
		return
	}
	step := func(why string, vals ...any) { r.journal(journal.Entry{Why: why, Vals: vals}) }
	if was.Role == replica.RoleLeader && is.Role != replica.RoleLeader {
		step(journal.ReplicaStepsDown, int64(was.Term))
	}
	switch candidate := is.Role == replica.RoleCandidate; {
	case is.Role == replica.RoleLeader && was.Role != replica.RoleLeader:
		step(journal.ReplicaWins)
	case candidate && is.Term > was.Term:
		r.preVoting = false
		step(journal.ReplicaCampaigns)
	case candidate && was.Role != replica.RoleCandidate:
		r.preVoting = true
		step(journal.ReplicaTimesOut)
	case is.Vote != 0 && (is.Vote != was.Vote || is.Term > was.Term):
		step(journal.ReplicaVotes)
	case is.Role == replica.RoleFollower && is.Leader != 0 && (is.Term != r.followedTerm || was.Role != is.Role):
		r.followedTerm = is.Term
		step(journal.ReplicaFollows, int64(is.Leader))
	case is.Term > was.Term && was.Role != replica.RoleLeader:
		step(journal.ReplicaSeesTerm)
	}
	if t := r.w.current; r.lagging && t != nil && is.Term == t.n && is.Commit >= t.replica.status.Commit {
		if r.lagging = false; t.replica != r {
			step(journal.ReplicaCatchesUp)
		}
	}
	if (is.Last != was.Last || is.Commit != was.Commit || is.Tail != was.Tail) && !g.repl.starting {
		g.env.Journal.NoteReplicas(r.state())
	}
}

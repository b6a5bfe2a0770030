package replica

import (
	"slices"

	"go.etcd.io/raft/v3"
)

// Role is a replica's role in its group.
type Role string

// The roles that a replica can have in its Raft group.
const (
	RoleLeader    Role = "leader"
	RoleCandidate Role = "candidate"
	RoleFollower  Role = "follower"
	RoleLearner   Role = "learner" // a non-voting member, or a replica that has not been added yet
)

// Status describes a replica.
type Status struct {
	ID   uint64
	Role Role
	// Term is the current Raft term. Vote is the candidate that this replica voted for in the term, or 0. Leader is the
	// term's leader, or 0 if unknown.
	Term, Vote, Leader uint64
	// Last, Commit and Applied are the indexes of the last log entry, the last committed entry and the last applied
	// entry.
	Last, Commit, Applied uint64
	// Tail holds the Raft terms of the last few log entries, newest first.
	Tail Tail

	// The remaining fields are set only on a leader.

	Followers []Follower
	// Settled shows whether the last SetMembers request is complete. It is 0 until the group consists of exactly the
	// requested voters, and then becomes the request's Generation.
	Settled uint64
	// Unwanted is true if this leader is due to leave the group: the last SetMembers request excludes it, and every
	// requested member has become a voter. The caller should then call HandOver.
	Unwanted bool
}

// Follower is what a leader knows about another member.
type Follower struct {
	ID    uint64
	Voter bool
	// Match is the last index that the follower has stored, as far as the leader knows.
	Match uint64
	// Active is set if the follower has responded recently. Current is set if the follower is active and keeps up with
	// the log.
	Active, Current bool
	// Snapshot is set while the follower is receiving a snapshot.
	Snapshot bool
}

// Leader returns the ID of the leader, or 0 if this replica knows of no leader. Calling Leader is cheaper than calling
// Status.
func (n *Node) Leader() uint64 { return n.leader }

// Status returns the replica's current state.
func (n *Node) Status() Status {
	s := Status{
		ID: n.id, Role: RoleLearner, Term: n.hard.term, Vote: n.hard.vote, Leader: n.leader,
		Last: n.lastIndex, Commit: n.hard.commit, Applied: n.applied.index, Tail: n.tail,
	}
	conf := n.members.conf
	switch {
	case n.role == raft.StateLeader:
		s.Role, s.Followers = RoleLeader, n.followers()
	case n.role != raft.StateFollower:
		s.Role = RoleCandidate
	case slices.Contains(conf.GetVoters(), n.id) || slices.Contains(conf.GetVotersOutgoing(), n.id):
		s.Role = RoleFollower
	}
	notVoter := func(id uint64) bool { return !slices.Contains(conf.GetVoters(), id) }
	if n.canChangeMembers() && !slices.ContainsFunc(n.wanted.IDs, notVoter) {
		s.Unwanted = !slices.Contains(n.wanted.IDs, n.id)
		if len(conf.GetVoters()) == len(n.wanted.IDs) && len(conf.GetLearners()) == 0 {
			s.Settled = n.wanted.Generation
		}
	}
	return s
}

package replica

import (
	"cmp"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// doubt holds the state of a replica that may have lost log entries. A replica is "in doubt" if the last write in its
// store is incomplete (storage.DB.Torn). A crash may simply have interrupted that write. But the write may also have
// been acknowledged and then damaged. The doubt lasts until a leader confirms that the log is complete.
//
// Normally, a voter rejects a candidate whose log is behind the voter's own. A replica in doubt cannot rely on this
// check, because its own log may be incomplete. It cannot abstain either, because a power loss can put all replicas in
// doubt at once.
//
// Instead, the replica compares the candidate with all other voters, because each committed entry is on at least one of
// them. It waits for a vote request from each voter, which shows where that voter's log ends. The candidate must be at
// least as up to date as all of these logs.
type doubt struct {
	inDoubt bool
	// voteRequests holds the latest vote request from each replica.
	voteRequests map[uint64]voteRequest
}

// voteRequest holds the last position of a candidate's log, and the term in which the candidate wants to lead.
type voteRequest struct {
	last position
	term uint64
}

func (p position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.term, q.term), cmp.Compare(p.index, q.index))
}

// withholdsVote reports whether the election message m must be ignored. A replica in doubt (see the doubt type) ignores
// these messages until it knows that its vote would be safe.
func (n *Node) withholdsVote(m *pb.Message) bool {
	if !n.inDoubt {
		return false
	}
	switch m.GetType() {
	case pb.MsgPreVote, pb.MsgVote:
		c := voteRequest{position{m.GetIndex(), m.GetLogTerm()}, m.GetTerm()}
		n.voteRequests[m.GetFrom()] = c
		// Never ignore a request with an outdated term. Raft must reject that request, so that the candidate learns the
		// current term.
		return c.term >= n.hard.term && !n.isMostUpToDate(c)
	// This replica is the candidate, and would vote for itself after winning the pre-vote. Apply the same check to its
	// own log.
	case pb.MsgPreVoteResp:
		last := n.log.last()
		term, _ := n.log.Term(last) // cannot fail: the index is in range
		return !m.GetReject() && !n.isMostUpToDate(voteRequest{position{last, term}, m.GetTerm()})
	}
	return m.GetType() == pb.MsgTimeoutNow
}

// isMostUpToDate reports whether candidate c is known to be at least as up to date as every other voter. The result is
// false if any voter has sent no vote request, has a later log position than c, or has a higher term.
//
// The term check is needed because this replica may have forgotten a vote that it has already cast.
func (n *Node) isMostUpToDate(c voteRequest) bool {
	conf := n.members.conf
	for _, id := range slices.Concat(conf.GetVoters(), conf.GetVotersOutgoing()) {
		other, heard := n.voteRequests[id]
		if id != n.id && (!heard || c.last.compare(other.last) < 0 || c.term < other.term) {
			return false
		}
	}
	return true
}

// resolveDoubt clears n.inDoubt once it is certain that the replica has not lost any committed entries. It is called
// after Raft has handled a message.
//
// There are two conditions. First, the replica is the leader, or has accepted a heartbeat of the current term. A
// heartbeat names the last committed entry that this replica has acknowledged. If that entry were missing, Raft would
// have stopped the replica.
//
// Second, the replica must have applied an entry of the current term. It then has all committed entries of earlier
// terms.
func (n *Node) resolveDoubt(m *pb.Message) {
	confirmed := m.GetType() == pb.MsgHeartbeat && m.GetTerm() == n.hard.term || n.leadingTerm != 0
	if n.inDoubt && confirmed && n.applied.term == n.hard.term {
		n.doubt = doubt{}
		n.clearTorn = true
	}
}

package replica

import (
	"cmp"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// A store is torn if its last write is incomplete (storage.DB.Torn). Either a crash interrupted the write, or the write
// was acknowledged and damaged later. The replica cannot distinguish these cases, so it is "in doubt" until a leader
// confirms that its log is complete. Until then, the replica cannot rely on its own log to reject a candidate that
// lacks a committed entry.
//
// A replica in doubt must still be able to vote, because a power loss can put all replicas in doubt at once. It
// therefore checks a candidate against the logs of the other voters, at least one of which contains each committed
// entry. It learns where their logs end from their vote requests. Once it has a request from each of them, it votes
// only for a candidate whose log is at least as up to date as all of theirs.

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

// withholdsVote reports whether an election message must be ignored because this replica may have lost log entries, and
// so cannot yet tell whether the vote would be safe.
func (n *Node) withholdsVote(m *pb.Message) bool {
	if !n.inDoubt {
		return false
	}
	switch m.GetType() {
	case pb.MsgPreVote, pb.MsgVote:
		c := voteRequest{position{m.GetIndex(), m.GetLogTerm()}, m.GetTerm()}
		n.voteRequests[m.GetFrom()] = c
		// Let a request with an outdated term through. Raft rejects it, and the rejection gives the candidate the
		// current term.
		return c.term >= n.hard.term && !n.isMostUpToDate(c)
	// After a successful pre-vote, this replica would vote for itself. Check its own log like that of any other
	// candidate.
	case pb.MsgPreVoteResp:
		last := n.log.last()
		term, _ := n.log.Term(last) // cannot fail: the index is in range
		return !m.GetReject() && !n.isMostUpToDate(voteRequest{position{last, term}, m.GetTerm()})
	}
	return m.GetType() == pb.MsgTimeoutNow
}

// isMostUpToDate reports whether candidate c is known to be at least as up to date as every other voter. This requires
// a vote request from each voter, none of which has a later log position or term than c. Terms matter because this
// replica may have lost the record of a vote that it has already cast.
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
// Two conditions must hold. First, the replica has applied an entry of the current term, so it has all committed
// entries of earlier terms. Second, it leads, or has accepted a heartbeat of the current term. A heartbeat carries the
// highest committed index that this replica has acknowledged, and Raft would have stopped the replica if that entry
// were missing.
func (n *Node) resolveDoubt(m *pb.Message) {
	confirmed := m.GetType() == pb.MsgHeartbeat && m.GetTerm() == n.hard.term || n.leadingTerm != 0
	if n.inDoubt && confirmed && n.applied.term == n.hard.term {
		n.doubt = doubt{}
		n.clearTorn = true
	}
}

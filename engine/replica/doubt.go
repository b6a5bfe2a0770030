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
// The replica cannot simply abstain, because a power loss can tear all stores, and no leader could then be elected. It
// relies on the other voters instead, since every committed entry is in at least one of their logs. The replica waits
// for a vote request from each of them, and votes only for a candidate whose log is at least as up to date as all of
// their logs.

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

// withholdsVote reports whether a message has to be ignored because the replica is in doubt.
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
	// A successful pre-vote makes this replica vote for itself, so its own log must pass the same check.
	case pb.MsgPreVoteResp:
		last := n.log.last()
		term, _ := n.log.Term(last) // cannot fail: the index is in range
		return !m.GetReject() && !n.isMostUpToDate(voteRequest{position{last, term}, m.GetTerm()})
	}
	return m.GetType() == pb.MsgTimeoutNow
}

// isMostUpToDate reports whether all other voters have requested a vote, and c is at least as recent as each request in
// both log position and term. Terms are compared because this replica may have forgotten a vote.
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

// resolveDoubt ends the replica's doubt once its log is known to be complete. It is called after Raft has handled a
// message.
//
// The proof has two parts. A replica that has applied an entry of the current term has all committed entries of earlier
// terms. A heartbeat covers the current term: it carries the highest committed index that this replica has
// acknowledged, and Raft would have stopped the replica if that entry were missing.
func (n *Node) resolveDoubt(m *pb.Message) {
	confirmed := m.GetType() == pb.MsgHeartbeat && m.GetTerm() == n.hard.term || n.leadingTerm != 0
	if n.inDoubt && confirmed && n.applied.term == n.hard.term {
		n.doubt = doubt{}
		n.clearTorn = true
	}
}

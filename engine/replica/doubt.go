package replica

import (
	"cmp"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// The doubt type lets a replica vote safely when it may have lost log entries.
//
// A replica is "in doubt" if the last write in its store is incomplete (storage.DB.Torn). Perhaps a crash interrupted
// the write, which is harmless. Or perhaps the write was acknowledged and later damaged, and entries are lost. The
// doubt ends when a leader confirms that the log is complete.
//
// Raft voters compare a candidate's log with their own, but this replica cannot trust its own log. Refusing to vote is
// not an option: a power loss can put all replicas in doubt, and no leader would be elected.
//
// Instead, the replica votes only for a candidate whose log is at least as up to date as every other voter's. That is
// safe, because each committed entry is in at least one of their logs. To learn where those logs end, it waits for a
// vote request from each voter.
type doubt struct {
	inDoubt bool
	// voteRequests holds the latest vote request from each replica.
	voteRequests map[uint64]voteRequest
}

// voteRequest describes a candidate's request for a vote. It holds the position of the last entry in the candidate's
// log, and the term in which the candidate wants to lead.
type voteRequest struct {
	last position
	term uint64
}

func (p position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.term, q.term), cmp.Compare(p.index, q.index))
}

// withholdsVote reports whether the election message m must be ignored. A replica that may have lost committed entries
// (n.inDoubt) stays out of elections until it knows that its vote would be safe.
func (n *Node) withholdsVote(m *pb.Message) bool {
	if !n.inDoubt {
		return false
	}
	switch m.GetType() {
	case pb.MsgPreVote, pb.MsgVote:
		c := voteRequest{position{m.GetIndex(), m.GetLogTerm()}, m.GetTerm()}
		n.voteRequests[m.GetFrom()] = c
		// If the request's term is outdated, let Raft handle it. Raft's rejection tells the candidate the current term.
		return c.term >= n.hard.term && !n.isMostUpToDate(c)
	// This replica is the candidate. It would vote for itself, so it must pass the same check as any other candidate.
	case pb.MsgPreVoteResp:
		last := n.log.last()
		term, _ := n.log.Term(last) // cannot fail: the index is in range
		return !m.GetReject() && !n.isMostUpToDate(voteRequest{position{last, term}, m.GetTerm()})
	}
	return m.GetType() == pb.MsgTimeoutNow
}

// isMostUpToDate reports whether candidate c is at least as up to date as every other voter. This replica learns about
// those voters from their vote requests, so the result is false until all of them have sent one.
//
// It compares election terms as well as logs, because a replica that has lost data may also have forgotten a vote that
// it cast.
func (n *Node) isMostUpToDate(c voteRequest) bool {
	conf := n.members.conf
	for _, id := range slices.Concat(conf.GetVoters(), conf.GetVotersOutgoing()) {
		other, ok := n.voteRequests[id]
		if id != n.id && (!ok || c.last.compare(other.last) < 0 || c.term < other.term) {
			return false
		}
	}
	return true
}

// resolveDoubt clears n.inDoubt once the replica is certain to have all committed entries. It is called after Raft has
// handled a message. The replica is certain if both of the following conditions hold.
//
// First, the replica is the leader, or has accepted a heartbeat of the current term. A heartbeat names the last entry
// that is both committed and acknowledged by this replica. If that entry were missing, Raft would have stopped the
// replica.
//
// Second, the replica has applied an entry of the current term, so it also has all committed entries of earlier terms.
func (n *Node) resolveDoubt(m *pb.Message) {
	confirmed := m.GetType() == pb.MsgHeartbeat && m.GetTerm() == n.hard.term || n.leadingTerm != 0
	if n.inDoubt && confirmed && n.applied.term == n.hard.term {
		n.doubt = doubt{}
		n.clearTorn = true
	}
}

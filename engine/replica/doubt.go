package replica

import (
	"cmp"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// doubt holds the state of a replica that may have lost log entries. A replica is "in doubt" if the last write in its
// store is incomplete (storage.DB.Torn). That is harmless if a crash interrupted the write. But if the write was
// acknowledged and later damaged, entries have been lost. The doubt lasts until a leader confirms that the log is
// complete.
//
// Normally, a voter rejects a candidate whose log is shorter or older than the voter's log. A replica in doubt cannot
// rely on this comparison, because its own log may be incomplete. Nor can it simply refuse to vote: a power loss can
// put all replicas in doubt, and no leader could then be elected.
//
// So a replica in doubt relies on the logs of the other voters. Every committed entry is in at least one of those logs.
// The replica waits for a vote request from every other voter, because a request shows where its sender's log ends. The
// candidate's log must be at least as up to date as each of those logs.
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

// withholdsVote reports whether the election message m must be ignored. A replica is "in doubt" if it may have lost
// committed entries. Such a replica ignores election messages until it knows that its vote would be safe.
func (n *Node) withholdsVote(m *pb.Message) bool {
	if !n.inDoubt {
		return false
	}
	switch m.GetType() {
	case pb.MsgPreVote, pb.MsgVote:
		c := voteRequest{position{m.GetIndex(), m.GetLogTerm()}, m.GetTerm()}
		n.voteRequests[m.GetFrom()] = c
		// Do not ignore a request whose term is outdated. Raft will reject the request, and the candidate learns the
		// current term from that rejection.
		return c.term >= n.hard.term && !n.isMostUpToDate(c)
	// A pre-vote response means that this replica is the candidate. After winning the pre-vote, it would vote for
	// itself, so its own log must also pass isMostUpToDate.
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
// The terms are compared because this replica may have lost data, including the record of a vote that it has cast.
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

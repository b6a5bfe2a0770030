package replica

import (
	pb "go.etcd.io/raft/v3/raftpb"
)

// This file reduces Raft traffic when Config.Coalesce is set. A replica then omits empty append messages and some
// heartbeat responses, because later messages carry the same information. This is safe because Raft tolerates lost
// messages.

// answerEvery is how often an idle follower answers heartbeats, in milliseconds. It must be well below the interval in
// which a leader checks its quorum.
const answerEvery = 250

type coalescing struct {
	// The probing flag keeps shouldOmit from dropping a probe. A probe is an empty append with which the leader checks
	// whether a follower lacks entries. Raft sends probes while it handles a heartbeat response or a rejection, so the
	// flag is set during that time.
	probing bool
	// redundantHeartbeat is set while a follower handles a heartbeat that it need not answer.
	redundantHeartbeat bool
	// answerAt is the time at which the follower's next heartbeat response is due.
	answerAt int64
}

// classify inspects a message before Raft handles it, and sets the flags n.probing and n.redundantHeartbeat. The flags
// help decide which of Raft's responses can be omitted. After the responses have been sent, classify(nil) clears both
// flags.
func (n *Node) classify(m *pb.Message) {
	n.probing = m.GetType() == pb.MsgHeartbeatResp || m.GetReject()
	n.redundantHeartbeat = m.GetType() == pb.MsgHeartbeat && len(m.GetContext()) == 0 && n.now < n.answerAt &&
		m.GetTerm() == n.hard.term && m.GetFrom() == n.leader && m.GetCommit() == n.last
}

// shouldOmit reports whether an outgoing message is redundant and should not be sent.
func (n *Node) shouldOmit(m *pb.Message) bool {
	if !n.cfg.Coalesce {
		return false
	}
	switch m.GetType() {
	case pb.MsgApp:
		// Omit an append without entries while proposals are pending, unless Raft is probing the follower. Such an
		// append only announces a new commit index, which the next entry or heartbeat also carries.
		return len(m.GetEntries()) == 0 && len(n.proposals) > 0 && !n.probing
	case pb.MsgHeartbeatResp:
		if n.redundantHeartbeat && len(m.GetContext()) == 0 {
			return true
		}
		n.answerAt = n.now + answerEvery
	}
	return false
}

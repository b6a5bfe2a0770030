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
	// The probing flag is set while the leader handles a heartbeat response or a rejection. An empty append that Raft
	// sends at this point is a probe, which checks whether the follower lacks entries. shouldOmit drops other empty
	// appends, but must not drop a probe.
	probing bool
	// redundantHeartbeat is set while a follower handles a heartbeat that it need not answer.
	redundantHeartbeat bool
	// answerAt is the time at which the follower's next heartbeat response is due.
	answerAt int64
}

// classify sets n.probing and n.redundantHeartbeat for a message that Raft is about to handle. After Raft's responses
// have been sent, classify(nil) clears both flags.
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
		// An empty append only announces a new commit index. It can be omitted, because the next entry or heartbeat
		// also carries that index.
		return len(m.GetEntries()) == 0 && len(n.proposals) > 0 && !n.probing
	case pb.MsgHeartbeatResp:
		if n.redundantHeartbeat && len(m.GetContext()) == 0 {
			return true
		}
		n.answerAt = n.now + answerEvery
	}
	return false
}

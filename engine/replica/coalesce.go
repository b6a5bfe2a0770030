package replica

import (
	pb "go.etcd.io/raft/v3/raftpb"
)

// This file reduces Raft traffic when Config.Coalesce is set. A replica may then omit heartbeat responses, and log
// appends (MsgApp) that have no entries. It omits such a message if a later message will carry the same information.
// This is safe because Raft tolerates lost messages.

// heartbeatRespInterval is how often an idle follower answers heartbeats, in milliseconds. It must be well below the
// interval in which a leader checks its quorum.
const heartbeatRespInterval = 250

type coalescing struct {
	// probing is set while the leader handles a heartbeat response or a rejection. Raft may react by sending an append
	// without entries, to find out which entries the follower is missing. Such an append must not be omitted.
	probing bool
	// redundantHeartbeat is set while a follower handles a heartbeat that it need not answer.
	redundantHeartbeat bool
	// nextRespAt is the time at which the follower's next heartbeat response is due.
	nextRespAt int64
}

// classify examines an incoming message m, so that shouldOmit can later recognize redundant responses to m. It sets
// n.probing and n.redundantHeartbeat. Call classify(m) before Raft handles m. Afterwards, call classify(nil) to clear
// the two flags.
func (n *Node) classify(m *pb.Message) {
	n.probing = m.GetType() == pb.MsgHeartbeatResp || m.GetReject()
	n.redundantHeartbeat = m.GetType() == pb.MsgHeartbeat && len(m.GetContext()) == 0 && n.now < n.nextRespAt &&
		m.GetTerm() == n.hard.term && m.GetFrom() == n.leader && m.GetCommit() == n.lastIndex
}

// shouldOmit reports whether an outgoing message is redundant and should not be sent.
func (n *Node) shouldOmit(m *pb.Message) bool {
	if !n.cfg.Coalesce {
		return false
	}
	switch m.GetType() {
	case pb.MsgApp:
		// An append without entries only announces a new commit index. Omit it while proposals are pending, because the
		// next entry or heartbeat carries that index too. Do not omit it while Raft is probing the follower.
		return len(m.GetEntries()) == 0 && len(n.proposals) > 0 && !n.probing
	case pb.MsgHeartbeatResp:
		if n.redundantHeartbeat && len(m.GetContext()) == 0 {
			return true
		}
		n.nextRespAt = n.now + heartbeatRespInterval
	}
	return false
}

package replica

import (
	pb "go.etcd.io/raft/v3/raftpb"
)

// This file reduces Raft traffic when Config.Coalesce is set. A replica then omits two kinds of message when a later
// message will carry the same information: log appends (MsgApp) without entries, and heartbeat responses. This is safe
// because Raft tolerates lost messages.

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

// classify sets the flags that shouldOmit uses to filter Raft's responses to m. Call it before Raft handles m, and
// again with nil afterwards to clear the flags.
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
		// Omit an append without entries while proposals are pending, unless Raft is probing the follower. Such an
		// append only announces a new commit index, which the next entry or heartbeat also carries.
		return len(m.GetEntries()) == 0 && len(n.proposals) > 0 && !n.probing
	case pb.MsgHeartbeatResp:
		if n.redundantHeartbeat && len(m.GetContext()) == 0 {
			return true
		}
		n.nextRespAt = n.now + heartbeatRespInterval
	}
	return false
}

package replica

import (
	pb "go.etcd.io/raft/v3/raftpb"
)

// This file reduces Raft traffic when Config.Coalesce is set. A replica skips a heartbeat response or an empty append
// (MsgApp) if a later message will carry the same information. This is safe because Raft tolerates lost messages.
// On a machine with few cores, most of the cost of a message is waking the two processes.

// heartbeatRespInterval is how often an idle follower answers heartbeats, in milliseconds. A leader periodically checks
// that a majority has answered, so the answers must come much more often than those checks.
const heartbeatRespInterval = 250

type coalescing struct {
	// probing is set while Raft may send a probe: an empty append that finds out which entries a follower lacks. A
	// probe must not be omitted.
	probing bool
	// redundantHeartbeat is set while a follower handles a heartbeat that it need not answer.
	redundantHeartbeat bool
	// nextRespAt is the time at which the follower's next heartbeat response is due.
	nextRespAt int64
}

// classify sets the flags that tell shouldOmit whether replies to m are redundant. Call it before Raft handles m, and
// call classify(nil) afterwards.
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
		// Omit an empty append that only announces a new commit index. While proposals are pending, the next entry or
		// heartbeat will carry that index anyway.
		return len(m.GetEntries()) == 0 && len(n.proposals) > 0 && !n.probing
	case pb.MsgHeartbeatResp:
		if n.redundantHeartbeat && len(m.GetContext()) == 0 {
			return true
		}
		n.nextRespAt = n.now + heartbeatRespInterval
	}
	return false
}

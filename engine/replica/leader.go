package replica

import (
	"bytes"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// leadership holds the state that a replica needs to act as the Raft leader.
type leadership struct {
	// leadingTerm is the term in which this replica is serving as the leader, or 0. lastLedTerm is the latest term in
	// which it served. A replica never serves twice in the same term.
	leadingTerm, lastLedTerm uint64
	// proposals holds the callbacks passed to Propose, in log order. Each one is called and removed when its batch has
	// been applied.
	proposals []func()
	// A leader confirms its leadership with Raft ReadIndex requests, one at a time. The callbacks in inFlightConfirms
	// wait for the current request, whose ID is readID. Those in queuedConfirms wait for the next one.
	inFlightConfirms, queuedConfirms []func()
	readID                           uint64
	readSentAt                       int64

	wanted Members
	// confChangeIndex is the log index of the last membership change that this replica proposed.
	confChangeIndex uint64
}

// Leading returns the current term if this replica is the leader and is ready to serve, and 0 otherwise. A new leader
// is ready once it has applied an entry of its own term.
func (n *Node) Leading() uint64 { return n.leadingTerm }

func (n *Node) updateLeading() {
	leads := n.role == raft.StateLeader
	switch {
	case leads && n.applied.term == n.hard.term && n.lastLedTerm < n.hard.term:
		n.leadingTerm, n.lastLedTerm = n.hard.term, n.hard.term
	case n.leadingTerm != 0 && (!leads || n.hard.term != n.leadingTerm):
		n.stopLeading()
	}
	if !leads {
		n.endTransfers()
	}
	n.updateTimers(leads)
}

func (n *Node) stopLeading() {
	n.leadingTerm, n.proposals, n.inFlightConfirms, n.queuedConfirms, n.confChangeIndex = 0, nil, nil, nil, 0
}

// These markers say whether a log entry is the last part of a batch. For example, a batch split across three entries is
// marked morePart, morePart, lastPart. The marker is the entry's second byte.
const (
	lastPart = iota
	morePart
	// observedPart is like lastPart, but also makes each replica call Config.Observe after applying the batch.
	observedPart

	partHeader = 2
)

// Proposal is a batch of writes, split into Raft log entries.
type Proposal struct{ entries []*pb.Entry }

// Split copies an encoded batch into a Proposal, in parts of at most Config.PartSize bytes. The limit is needed because
// a huge log entry could delay heartbeats and trigger an election. Unlike the other methods of Node, Split may be
// called concurrently.
func (n *Node) Split(batch []byte) Proposal {
	var p Proposal
	for part := range slices.Chunk(batch, n.cfg.PartSize) {
		p.entries = append(p.entries, &pb.Entry{Data: slices.Concat([]byte{format, morePart}, part)})
	}
	p.entries[len(p.entries)-1].Data[1] = lastPart
	return p
}

// Observed marks the proposal, so that each replica calls Config.Observe after applying the proposal.
func (p Proposal) Observed() Proposal {
	p.entries[len(p.entries)-1].Data[1] = observedPart
	return p
}

// Propose appends a batch to the log. It calls done once the batch is committed and applied to the local store. If the
// replica's leadership in the given term ends first, done is never called, and the batch may or may not be committed.
func (n *Node) Propose(now int64, term uint64, p Proposal, done func()) {
	n.runAndDrain(now, func() {
		if term != n.leadingTerm || term == 0 {
			return
		}
		if n.raw.Step(&pb.Message{Type: pb.MsgProp.Enum(), From: new(n.id), Entries: p.entries}) != nil {
			// Raft has dropped the proposal. Step down, because the caller cannot continue without this batch and
			// cannot produce it again.
			n.resign()
			return
		}
		n.proposals = append(n.proposals, done)
	})
}

// proposalApplied runs the callback of the proposal that was just applied, if this replica leads in the proposal's
// term. Proposals are applied in order, so the callback is the first in n.proposals.
func (n *Node) proposalApplied(term uint64) {
	if term == n.leadingTerm {
		done := n.proposals[0]
		n.proposals[0], n.proposals = nil, n.proposals[1:]
		done()
	}
}

// Confirm calls done once a quorum has confirmed that this replica still leads in the given term. If the term ends
// first, done is never called.
//
// The confirmation is always fresh: it comes from a Raft ReadIndex request sent after the call. Several calls can share
// one request.
func (n *Node) Confirm(now int64, term uint64, done func()) {
	n.runAndDrain(now, func() {
		if term == n.leadingTerm && term != 0 {
			n.queuedConfirms = append(n.queuedConfirms, done)
			n.maybeSendReadIndex()
		}
	})
}

func (n *Node) maybeSendReadIndex() {
	if len(n.inFlightConfirms) == 0 && len(n.queuedConfirms) > 0 {
		n.inFlightConfirms, n.queuedConfirms = n.queuedConfirms, nil
		n.sendReadIndex()
	}
}

func (n *Node) sendReadIndex() {
	n.readID, n.readSentAt = n.readID+1, n.now
	n.raw.ReadIndex(appendNumbers(nil, n.readID))
}

// retryReadIndex resends a ReadIndex request that has timed out. Raft can drop such a request, for example when the
// group shrinks to one voter.
//
// The timeout is long enough that only dropped requests are resent. If the followers are merely slow to respond, the
// leader steps down before the timeout expires.
func (n *Node) retryReadIndex() {
	if len(n.inFlightConfirms) > 0 && n.now-n.readSentAt > 2*quorumCheckInterval {
		n.sendReadIndex()
	}
}

func (n *Node) finishReadIndex(id []byte) {
	if !bytes.Equal(id, appendNumbers(nil, n.readID)) {
		return
	}
	for _, done := range n.inFlightConfirms {
		done()
	}
	n.inFlightConfirms = nil
	n.maybeSendReadIndex()
}

// HandOver makes this replica step down as leader, and asks the voter with the given ID to take over. If the handover
// fails, the group holds an election.
//
// If the ID is 0, HandOver picks the voter with the most up-to-date log. It skips voters that are inactive or about to
// be removed.
func (n *Node) HandOver(now int64, to uint64) {
	n.runAndDrain(now, func() {
		if n.role != raft.StateLeader {
			return
		}
		if to == 0 {
			to = n.successor()
		}
		if to == 0 {
			n.resign()
			return
		}
		n.stopLeading()
		n.lastLedTerm, n.resignAt = n.hard.term, now+electionTimeout
		n.raw.TransferLeader(to)
	})
}

func (n *Node) successor() uint64 {
	var best Follower
	for _, f := range n.followers() {
		if f.Voter && f.Active && f.Match > best.Match && (n.wanted.IDs == nil || slices.Contains(n.wanted.IDs, f.ID)) {
			best = f
		}
	}
	return best.ID
}

// resign makes a leader step down. The Raft library has no method for that, so resign fabricates an incoming message
// with a higher term. This is safe because Raft allows a replica to increase its term at any time.
func (n *Node) resign() {
	// The error can be ignored. Step rejects a message only if its sender is not a member of the group. Here the sender
	// is the leader itself, which is always a member.
	_ = n.raw.Step(&pb.Message{
		Type: pb.MsgVoteResp.Enum(), From: new(n.id), Term: new(n.hard.term + 1), Reject: new(true),
	})
}

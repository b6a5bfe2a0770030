package replica

import (
	"math"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"
)

// followers returns the other members in the order of their IDs, or nil if this replica does not lead.
func (n *Node) followers() []Follower {
	if n.role != raft.StateLeader {
		return nil
	}
	var out []Follower
	n.raw.WithProgress(func(id uint64, kind raft.ProgressType, p tracker.Progress) {
		if id == n.id {
			return
		}
		lastContact, ok := n.lastContact[id]
		f := Follower{
			ID: id, Voter: kind == raft.ProgressTypePeer, Match: p.Match,
			Active:   ok && n.now-lastContact < activeWindow,
			Snapshot: p.State == tracker.StateSnapshot,
		}
		f.Current = f.Active && p.State == tracker.StateReplicate && p.Match >= n.recentCommit[0]
		out = append(out, f)
	})
	return out
}

// slowestFollower returns the log index that the slowest active follower has reached, so that the leader can keep all
// later entries. A follower that has been sent a snapshot counts as having reached the snapshot's index.
func (n *Node) slowestFollower() uint64 {
	index := uint64(math.MaxUint64)
	for _, f := range n.followers() {
		if f.Active {
			index = min(index, max(f.Match, n.snapshotIndex[f.ID]))
		}
	}
	return index
}

package replica

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// Members is the set of replicas that a group should have.
type Members struct {
	// Generation increases with every change of the set. A leader ignores Members whose Generation is lower than the
	// group's current generation.
	Generation uint64
	IDs        []uint64
}

// SetMembers sets the desired membership of the group. While this replica leads, it adds missing members as Raft
// learners (non-voters). When they have caught up, it promotes them and removes the unwanted voters in one joint
// change. A leader does not remove itself: see Status.Unwanted.
func (n *Node) SetMembers(now int64, m Members) {
	n.runAndDrain(now, func() {
		n.wanted = m
		n.changeMembers()
	})
}

// canChangeMembers reports whether this replica leads, no membership change is in progress, and n.wanted is not
// outdated.
func (n *Node) canChangeMembers() bool {
	return n.leadingTerm != 0 && len(n.wanted.IDs) > 0 && n.wanted.Generation >= n.members.generation &&
		len(n.members.conf.GetVotersOutgoing()) == 0 && n.unappliedChanges == 0 && n.applied.index >= n.changedAt
}

func (n *Node) changeMembers() {
	if !n.canChangeMembers() {
		return
	}
	changes := n.nextChanges()
	if len(changes) == 0 {
		return
	}
	if n.raw.ProposeConfChange(&pb.ConfChangeV2{Changes: changes, Context: numbers(nil, n.wanted.Generation)}) == nil {
		n.drain()
		n.changedAt = n.last
	}
}

// nextChanges returns the membership changes to propose next, in order to approach the membership set by SetMembers.
func (n *Node) nextChanges() []*pb.ConfChangeSingle {
	var learners, voters []*pb.ConfChangeSingle
	change := func(list *[]*pb.ConfChangeSingle, kind pb.ConfChangeType, id uint64) {
		*list = append(*list, &pb.ConfChangeSingle{Type: kind.Enum(), NodeId: &id})
	}
	followers, caughtUp := n.followers(), true
	for _, id := range n.wanted.IDs {
		if id != n.id && !slices.ContainsFunc(followers, func(f Follower) bool { return f.ID == id }) {
			change(&learners, pb.ConfChangeAddLearnerNode, id)
		}
	}
	for _, f := range followers {
		switch wanted := slices.Contains(n.wanted.IDs, f.ID); {
		case !wanted && !f.Voter:
			change(&learners, pb.ConfChangeRemoveNode, f.ID)
		case !wanted:
			change(&voters, pb.ConfChangeRemoveNode, f.ID)
		case !f.Voter:
			change(&voters, pb.ConfChangeAddNode, f.ID)
			caughtUp = caughtUp && f.Current
		}
	}
	if len(learners) > 0 || !caughtUp {
		return learners
	}
	return voters
}

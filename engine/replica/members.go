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

// SetMembers sets the desired membership of the group. If this replica is the leader, it then changes the actual
// membership accordingly.
//
// The leader first adds the missing members as Raft learners (non-voters), and waits until they have caught up. It then
// promotes the learners and removes the unwanted voters in a single change, using Raft's joint consensus. A leader does
// not remove itself. Instead, it sets Status.Unwanted, and the caller should then call HandOver.
func (n *Node) SetMembers(now int64, m Members) {
	n.runAndDrain(now, func() {
		n.wanted = m
		n.changeMembers()
	})
}

// canChangeMembers reports whether this replica may propose n.wanted as the new membership. The replica must be the
// leader, with no other change in progress. n.wanted must not be empty or outdated.
func (n *Node) canChangeMembers() bool {
	return n.leadingTerm != 0 && len(n.wanted.IDs) > 0 && n.wanted.Generation >= n.members.generation &&
		len(n.members.conf.GetVotersOutgoing()) == 0 && n.unappliedChanges == 0 && n.applied.index >= n.confChangeIndex
}

func (n *Node) changeMembers() {
	if !n.canChangeMembers() {
		return
	}
	changes := n.nextChanges()
	if len(changes) == 0 {
		return
	}
	change := &pb.ConfChangeV2{Changes: changes, Context: appendNumbers(nil, n.wanted.Generation)}
	if n.raw.ProposeConfChange(change) == nil {
		n.drain()
		n.confChangeIndex = n.lastIndex
	}
}

// nextChanges returns the next changes to propose on the way to the desired membership, n.wanted.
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

package replica

import (
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"
)

// ErrDiverged reports that a replica's data contradicts that of its group. It wraps ErrDamaged. The replica's store
// must not be deleted, because it may hold the only copy of acknowledged writes.
var ErrDiverged = fmt.Errorf("%w: it has diverged from its group", ErrDamaged)

// checkAgreement stops this replica if the leader's log contradicts an entry that was already applied here. This can
// happen only if other replicas have lost entries, for example through a disk rollback. Raft itself would not notice,
// because it never compares committed entries.
func (n *Node) checkAgreement(m *pb.Message) {
	if m.GetTerm() < n.hard.term {
		return
	}
	switch m.GetType() {
	case pb.MsgApp:
		n.checkEntry(m.GetIndex(), m.GetLogTerm())
		for _, e := range m.GetEntries() {
			n.checkEntry(e.GetIndex(), e.GetTerm())
		}
	case pb.MsgSnap:
		meta := m.GetSnapshot().GetMetadata()
		n.checkEntry(meta.GetIndex(), meta.GetTerm())
	}
}

func (n *Node) checkEntry(index, term uint64) {
	if index > n.applied.index || term == 0 {
		return
	}
	// Look up this replica's term for the entry. If the entry has been truncated from the log, use the term of the last
	// truncated entry (n.log.base). That term is an upper bound, because terms never decrease along a log.
	ours, _ := n.log.Term(max(index, n.log.base.index)) // cannot fail: the index is in range
	if term > ours || term < ours && index >= n.log.base.index {
		check(fmt.Errorf("%w: the leader has a different entry at position %d of the log, which this replica had "+
			"already applied. The other replicas may have lost acknowledged writes", ErrDiverged, index))
	}
}

package replica

import (
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Reset recovers a Raft group that has lost its majority, by making one stopped replica the only voter. Committed
// entries that this replica has not received are lost. None of the other replicas may ever rejoin.
//
// newGeneration is the new version number of the membership, and newTerm is the new Raft term. Each must be higher than
// any that the group has used. Reset does nothing if the store has already reached newGeneration, so it is safe to
// repeat.
func Reset(db *storage.DB, newGeneration, newTerm uint64) error {
	n := &Node{cfg: Config{DB: db}}
	if err := n.load(); err != nil || n.applied.generation >= newGeneration {
		return err
	}
	if n.applied.index == 0 {
		return fmt.Errorf("%w: it has never received the group's data", ErrDamaged)
	}
	b := db.NewBatch()
	defer b.Close()
	err := n.log.scan(n.applied.index+1, entryKey(n.lastIndex+1), func(e *pb.Entry) bool {
		// The log may hold membership changes that have yet to be applied. They would bring the lost members back, so
		// replace them with empty entries.
		if e.GetType() != pb.EntryNormal {
			b.Set(entryKey(e.GetIndex()), encodeEntry(nil, &pb.Entry{Term: e.Term}))
		}
		return true
	})
	if err != nil {
		return err
	}
	n.applied.membership = membership{&pb.ConfState{Voters: []uint64{n.id}}, newGeneration}
	b.Set(appliedKey, n.applied.encode())
	b.Set(voteKey, hardState{term: max(newTerm, n.hard.term+1), commit: n.hard.commit}.encode())
	return db.Apply(b)
}

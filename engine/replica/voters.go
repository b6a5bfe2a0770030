package replica

import (
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// InitVoter is like Init for a new group in which all replicas are voters from the start. No snapshot is sent, so the
// caller must have given all of their stores the same data.
func InitVoter(db *storage.DB, id uint64, voters []uint64) error {
	if err := Init(db, id, true); err != nil {
		return err
	}
	b := db.NewBatch()
	defer b.Close()
	b.Set(appliedKey, applied{bootstrapAt, membership{conf: &pb.ConfState{Voters: voters}}}.encode())
	return db.Apply(b)
}

package worker

import (
	"context"
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Term is the storage that a replicated Worker uses in place of Config.Dir. It is valid for one Raft term.
//
// Each term gets a new Worker. To other processes, a failover therefore looks like a worker restart.
type Term struct {
	// Store is a handle whose writes go through the group's Raft log. Spill is the replica's local store, for temporary
	// data that is not replicated.
	Store, Spill *storage.DB
	// The Alive context is canceled when the term ends, before Store begins to return errors. The Worker sends nothing
	// after the cancellation.
	Alive context.Context
	// Group returns the status of the worker's replica group.
	Group func() *telemetry.Group
}

// Seal is the key that marks a replica group's data as copied by a scaling operation. A new leader must not serve
// sealed data, because the copy would miss any new writes.
//
// Term.Number(Seal) returns the instance that received the copy.
const Seal = "seal"

// Number returns the value stored under name in the group's replicated state, or 0 if there is none.
func (t *Term) Number(name string) (uint64, error) {
	b, _, err := t.Store.Get(nil, storage.GroupKey(name))
	n, _ := binary.Uvarint(b)
	return n, err
}

// SetNumber stores n under name in the group's replicated state.
func (t *Term) SetNumber(name string, n uint64) error {
	return setGroupKey(t.Store, name, binary.AppendUvarint(nil, n))
}

func setGroupKey(db *storage.DB, name string, val []byte) error {
	b := db.NewBatch()
	defer b.Close()
	b.Set(storage.GroupKey(name), val)
	return db.Apply(b)
}

package task

import (
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file spills a Batch's buffered rows to disk when they exceed the memory budget. Spilled rows are deleted after a
// restart.

// defaultBatchMemory is a thread's default memory budget for Batch rows.
const defaultBatchMemory = 32 << 20

// openSpill sets how much memory a Batch's rows may use before they are spilled to disk. It also deletes any rows that
// were spilled before a restart.
func (th *Thread) openSpill() error {
	db, p := th.env.Spill, th.env.Program
	if th.room.Most = th.env.Room; th.room.Most == 0 {
		th.room.Most = defaultBatchMemory
	}
	if !db.Durable() && th.env.Room == 0 { // spilling to an in-memory store saves nothing
		return nil
	}
	th.room.Disk = th.newSpill(storage.TaskPrefix(p.ID, th.ID, storage.SpaceScratch))
	b := db.NewBatch()
	defer b.Close()
	for id := range p.Layout(1).TasksOf(th.ID) {
		prefix := storage.TaskPrefix(p.ID, id, storage.SpaceScratch)
		it, err := db.Iter(prefix, storage.After(prefix))
		if err != nil {
			return err
		}
		if it.First() {
			b.DeleteRange(prefix, storage.After(prefix))
		}
		if err := it.Close(); err != nil {
			return err
		}
	}
	return db.Apply(b)
}

func (th *Thread) newSpill(prefix []byte) func() batch.Disk {
	n := uint64(0)
	return func() batch.Disk {
		n++
		return &spill{
			db:     th.env.Spill,
			prefix: binary.BigEndian.AppendUint64(prefix[:len(prefix):len(prefix)], n),
			writes: th.env.Spill.NewBatch(),
		}
	}
}

// spill stores the rows of one buffer on disk.
type spill struct {
	db     *storage.DB
	prefix []byte
	writes *storage.Batch
	bytes  int
}

var _ batch.Disk = (*spill)(nil)

func (s *spill) key(key []byte) []byte {
	return append(s.prefix[:len(s.prefix):len(s.prefix)], key...)
}

// Set implements batch.Disk.
func (s *spill) Set(key, val []byte) error {
	s.writes.Set(s.key(key), val)
	if s.bytes += len(key) + len(val); s.bytes < 1<<20 {
		return nil
	}
	return s.flush()
}

func (s *spill) flush() error {
	s.bytes = 0
	return s.db.Apply(s.writes)
}

// Get implements batch.Disk.
func (s *spill) Get(key []byte) ([]byte, bool, error) {
	if err := s.flush(); err != nil {
		return nil, false, err
	}
	return s.db.Get(nil, s.key(key))
}

// Each implements batch.Disk.
func (s *spill) Each(from []byte, f func(key, val []byte) (bool, error)) error {
	if err := s.flush(); err != nil {
		return err
	}
	it, err := s.db.Iter(s.key(from), storage.After(s.prefix))
	if err != nil {
		return err
	}
	for ok := it.First(); ok && err == nil; ok = ok && it.Next() {
		ok, err = f(it.Key()[len(s.prefix):], it.Value())
	}
	if closeErr := it.Close(); err == nil {
		err = closeErr
	}
	return err
}

// Drop implements batch.Disk.
func (s *spill) Drop() error {
	s.writes.Reset()
	s.writes.DeleteRange(s.prefix, storage.After(s.prefix))
	err := s.db.Apply(s.writes)
	s.writes.Close()
	return err
}

package task

import (
	"encoding/binary"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A microbatch's writes are stored in two steps. Each task first stages its writes in a separate key space. The runner,
// which coordinates the topology, then commits the microbatch, and each task applies its staged writes to the PStates.
//
// A staged row is one key-value pair in storage. Its value holds the ID and version of a microbatch attempt, followed
// by many of that attempt's writes.

// stagedRowBytes is the approximate size of a staged row, which packs many of a microbatch's writes. A task applies one
// such row per turn of its thread.
const stagedRowBytes = 1 << 20

// attempt identifies one attempt to run a microbatch. ID increases each time a microbatch commits. Version increases
// with each attempt.
type attempt struct{ ID, Version int64 }

func (a attempt) append(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(b, uint64(a.ID))
	return binary.BigEndian.AppendUint64(b, uint64(a.Version))
}

func readAttempt(b []byte) (a attempt, rest []byte, err error) {
	if len(b) < 16 {
		return a, nil, fmt.Errorf("cannot read the stored attempt of a microbatch: %x", b)
	}
	long := func(i int) int64 { return int64(binary.BigEndian.Uint64(b[i:])) }
	return attempt{long(0), long(8)}, b[16:], nil
}

// stagingArea is an on-disk queue of microbatch writes that have yet to be applied to one task's PStates. The queue's
// rows are numbered from first to next-1.
type stagingArea struct {
	prefix      []byte
	first, next uint32
	attempt     attempt
}

func (s *stagingArea) key(n uint32) []byte {
	return binary.BigEndian.AppendUint32(s.prefix[:len(s.prefix):len(s.prefix)], n)
}

func (s *stagingArea) hasRows() bool { return s.first < s.next }

// load initializes s from the staged rows that already exist in db.
func (s *stagingArea) load(db *storage.DB) error {
	it, err := db.Iter(s.prefix, storage.After(s.prefix))
	if err != nil {
		return err
	}
	if it.First() {
		s.first = binary.BigEndian.Uint32(it.Key()[len(s.prefix):])
		s.attempt, _, err = readAttempt(it.Value())
	}
	if it.Last() {
		s.next = binary.BigEndian.Uint32(it.Key()[len(s.prefix):]) + 1
	}
	if closeErr := it.Close(); err == nil {
		err = closeErr
	}
	return err
}

// stage packs an attempt's writes into staged rows, to be applied later. It adds the rows to the batch dst.
func (s *stagingArea) stage(a attempt, writes, dst *storage.Batch) {
	s.attempt, s.first, s.next = a, 0, 0
	row := a.append(make([]byte, 0, min(writes.Size(), stagedRowBytes)+64))
	headerLen := len(row)
	flushRow := func() {
		if len(row) > headerLen {
			dst.Set(s.key(s.next), row)
			s.next++
			row = row[:headerLen]
		}
	}
	writes.Each(func(key, val []byte, ranged bool) {
		kind := byte(stagedSet)
		switch {
		case ranged:
			kind = stagedRange
		case val == nil:
			kind = stagedDelete
		}
		row = binary.AppendUvarint(append(row, kind), uint64(len(key)))
		row = binary.AppendUvarint(append(row, key...), uint64(len(val)))
		if row = append(row, val...); len(row) >= stagedRowBytes {
			flushRow()
		}
	})
	flushRow()
}

const (
	stagedSet = iota
	stagedDelete
	stagedRange
)

// applyNext unpacks the writes of the oldest staged row into dst, and deletes that row. It skips the keys that
// obsolete recognizes, unless that is nil.
func (s *stagingArea) applyNext(db *storage.DB, dst *storage.Batch, obsolete func(key []byte) bool) error {
	key := s.key(s.first)
	row, ok, err := db.Get(nil, key)
	if err != nil {
		return err
	}
	if ok {
		_, rest, err := readAttempt(row)
		for err == nil && len(rest) > 0 {
			rest, err = applyStagedWrite(rest, dst, obsolete)
		}
		if err != nil {
			return err
		}
	}
	dst.Delete(key)
	s.first++
	return nil
}

func applyStagedWrite(b []byte, dst *storage.Batch, obsolete func(key []byte) bool) (rest []byte, err error) {
	kind, b := b[0], b[1:]
	var parts [2][]byte
	for i := range parts {
		n, k := binary.Uvarint(b)
		if k <= 0 || n > uint64(len(b)-k) {
			return nil, fmt.Errorf("cannot read the staged writes of a microbatch: %x", b[:min(len(b), 32)])
		}
		parts[i], b = b[k:k+int(n)], b[k+int(n):]
	}
	if obsolete != nil && obsolete(parts[0]) {
		return b, nil
	}
	switch kind {
	case stagedSet:
		dst.Set(parts[0], parts[1])
	case stagedDelete:
		dst.Delete(parts[0])
	default:
		dst.DeleteRange(parts[0], parts[1])
	}
	return b, nil
}

// drop deletes all staged rows. It avoids DeleteRange, which is slow because it makes Pebble re-sort its in-memory
// range tombstones.
func (s *stagingArea) drop(b *storage.Batch) {
	for ; s.first < s.next; s.first++ {
		b.Delete(s.key(s.first))
	}
}

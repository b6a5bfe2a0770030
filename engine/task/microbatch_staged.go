package task

import (
	"encoding/binary"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A microbatch's writes are stored in two steps. Each task first stages its writes in a separate key space. After the
// runner commits, each task applies its staged writes to the PStates.
//
// A staged row is one key-value pair in storage. Its value holds the ID and version of a microbatch attempt, followed
// by many of that attempt's writes.

// stagedBytes is the approximate size of a staged row, which packs many of a microbatch's writes. A task applies one
// such row per turn of its thread.
const stagedBytes = 1 << 20

// attempt identifies an attempt of a microbatch. ID increases with each commit, and Version with
// each attempt.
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

// staged tracks the storage rows that hold a microbatch's writes until the writes are applied. It covers one topology
// on one task. The rows have sequence numbers in the range [first, next).
type staged struct {
	prefix      []byte
	first, next uint32
	of          attempt
}

func (s *staged) key(n uint32) []byte {
	return binary.BigEndian.AppendUint32(s.prefix[:len(s.prefix):len(s.prefix)], n)
}

func (s *staged) any() bool { return s.first < s.next }

// load initializes s from the staged rows that already exist in db.
func (s *staged) load(db *storage.DB) error {
	it, err := db.Iter(s.prefix, storage.After(s.prefix))
	if err != nil {
		return err
	}
	if it.First() {
		s.first = binary.BigEndian.Uint32(it.Key()[len(s.prefix):])
		s.of, _, err = readAttempt(it.Value())
	}
	if it.Last() {
		s.next = binary.BigEndian.Uint32(it.Key()[len(s.prefix):]) + 1
	}
	if closed := it.Close(); err == nil {
		err = closed
	}
	return err
}

// stage saves the writes of a microbatch attempt so that applyNext can apply them later. It packs the writes into
// storage rows, and adds those rows to the "to" batch.
func (s *staged) stage(of attempt, writes, to *storage.Batch) {
	s.of, s.first, s.next = of, 0, 0
	row := of.append(nil)
	empty := len(row)
	end := func() {
		if len(row) > empty {
			to.Set(s.key(s.next), row)
			s.next++
			row = row[:empty]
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
		if row = append(row, val...); len(row) >= stagedBytes {
			end()
		}
	})
	end()
}

const (
	stagedSet = iota
	stagedDelete
	stagedRange
)

// applyNext adds the writes that are packed in the first staged row to the "to" batch, and deletes that row.
func (s *staged) applyNext(db *storage.DB, to *storage.Batch) error {
	key := s.key(s.first)
	row, ok, err := db.Get(nil, key)
	if err != nil {
		return err
	}
	if ok {
		_, rest, err := readAttempt(row)
		for err == nil && len(rest) > 0 {
			rest, err = applyStagedWrite(rest, to)
		}
		if err != nil {
			return err
		}
	}
	to.Delete(key)
	s.first++
	return nil
}

func applyStagedWrite(b []byte, to *storage.Batch) (rest []byte, err error) {
	kind, b := b[0], b[1:]
	var parts [2][]byte
	for i := range parts {
		n, k := binary.Uvarint(b)
		if k <= 0 || n > uint64(len(b)-k) {
			return nil, fmt.Errorf("cannot read the staged writes of a microbatch: %x", b[:min(len(b), 32)])
		}
		parts[i], b = b[k:k+int(n)], b[k+int(n):]
	}
	switch kind {
	case stagedSet:
		to.Set(parts[0], parts[1])
	case stagedDelete:
		to.Delete(parts[0])
	default:
		to.DeleteRange(parts[0], parts[1])
	}
	return b, nil
}

// drop deletes the staged rows one by one. A range deletion would make Pebble re-sort all range tombstones in its
// memtable.
func (s *staged) drop(b *storage.Batch) {
	for ; s.first < s.next; s.first++ {
		b.Delete(s.key(s.first))
	}
}

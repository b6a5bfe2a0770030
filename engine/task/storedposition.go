package task

import (
	"encoding/binary"
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A Position is the stored progress of a source in one depot partition.
type Position struct {
	// Passed holds the offsets that the source has processed, or that precede its start.
	Passed []topology.Span `json:"passed"`
	// Assigned holds the offsets of the microbatch with the ID Microbatch, which may not have committed.
	Assigned   topology.Span `json:"assigned,omitzero"`
	Microbatch int64         `json:"microbatch,omitempty"`
}

// ReadPositions adds the positions that a task has stored under a ProgressKey to a map by partition.
func ReadPositions(db *storage.DB, key []byte, task int, microbatch bool, into map[int]Position) error {
	it, err := db.Iter(key, storage.After(key))
	if err != nil {
		return err
	}
	const mirrorSuffix, deltaSuffix = 2, 8
	for ok := it.First(); ok; ok = it.Next() {
		partition, suffix, row := task, it.Key()[len(key):], it.Value()
		if len(suffix) == mirrorSuffix {
			partition, suffix = int(binary.BigEndian.Uint16(suffix)), nil
		}
		p := into[partition]
		switch {
		case len(suffix) == deltaSuffix:
			for ; len(row) >= 8; row = row[8:] {
				offset := int64(binary.BigEndian.Uint64(row))
				p.Passed = append(p.Passed, topology.Span{From: offset, To: offset + 1})
			}
		case len(suffix) > 0: // an epoch
			continue
		case microbatch:
			var s sourceCursor
			err = s.decode(row)
			p = Position{[]topology.Span{{To: s.from}}, topology.Span{From: s.from, To: s.to}, s.id}
		default:
			var next int64
			next, p.Passed, err = readProgress(row)
			p.Passed = append(p.Passed, topology.Span{To: next})
		}
		if err != nil {
			break
		}
		into[partition] = p
	}
	return errors.Join(err, it.Close())
}

// LastCommitted returns the ID of a topology's last committed microbatch. It is 0 in a store without task 0.
func LastCommitted(db *storage.DB, module uint32, topology int) (int64, error) {
	d, err := loadDecision(db, module, topology)
	return d.ID, err
}

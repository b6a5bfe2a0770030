package batch

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Room is the approximate memory budget for buffered rows. All tasks of a thread share one Room. The Most field is the
// limit in bytes.
type Room struct {
	Most int
	// Disk creates storage for rows that exceed the budget. If it is nil, all rows stay in memory.
	Disk func() Disk

	used int
}

// Disk is an ordered key-value store for spilled rows.
type Disk interface {
	Set(key, val []byte) error
	Get(key []byte) (val []byte, ok bool, err error)
	// Each calls f for each key, starting at the given one, until f returns false.
	Each(from []byte, f func(key, val []byte) (bool, error)) error
	Drop() error
}

// spillState tracks how much memory one buffer uses, and whether the buffer has spilled rows to disk.
type spillState struct {
	room        *Room
	bytes       int
	disk        Disk // nil until the first spill
	unspillable bool // the buffer must stay in memory
}

// charge counts the estimated size of vs against the memory budget, and reports whether the buffer must now spill to
// disk. The estimate is capped at limit bytes.
func (k *spillState) charge(vs []any, limit int) bool {
	if k.room.Disk == nil || k.unspillable {
		return false
	}
	n := 100 // slice overhead
	for _, v := range vs {
		switch v := v.(type) {
		case string:
			n += 32 + len(v)
		case nil, bool, int64, float64:
			n += 24
		default:
			if value.KindOf(v) == value.KindNone {
				k.unspillable = true
				return false
			}
			n += 64 + 2*len(value.Encode(nil, v))
		}
	}
	n = min(n, limit)
	k.bytes += n
	k.room.used += n
	return k.room.used > k.room.Most && k.bytes > k.room.Most/16
}

// beginSpill prepares to move the buffer's rows to disk. It stops counting the rows against the memory budget, and
// returns the Disk to write them to.
func (k *spillState) beginSpill() Disk {
	k.room.used -= k.bytes
	k.bytes = 0
	if k.disk == nil {
		k.disk = k.room.Disk()
	}
	return k.disk
}

// Free returns the buffer's memory to the budget, and deletes the rows that the buffer has spilled to disk.
func (k *spillState) Free() error {
	k.room.used -= k.bytes
	k.bytes = 0
	if k.disk == nil {
		return nil
	}
	d := k.disk
	k.disk = nil
	return d.Drop()
}

func listOf(keys, vals []any) *value.List {
	return value.NewList(append(keys[:len(keys):len(keys)], vals...)...)
}

// encodeRow serializes a row or a group's accumulators for spilling.
func encodeRow(keys, vals []any) ([]byte, error) {
	all := listOf(keys, vals)
	for v := range all.All() {
		if value.KindOf(v) == value.KindNone {
			return nil, fmt.Errorf("the rows of the Batch do not fit in memory, and %s cannot be spilled to disk",
				value.Describe(v))
		}
	}
	return value.Encode(nil, all), nil
}

func decodeRow(b []byte) ([]any, error) {
	v, err := value.Decode(b)
	if err != nil {
		return nil, err
	}
	return value.ElemsOf(v.(*value.List)), nil
}

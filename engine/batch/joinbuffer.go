package batch

import (
	"bytes"
	"encoding/binary"
	"math"
)

// Joined holds the rows of a Join buffer on one task.
type Joined struct {
	spillState
	buf    *Buffer
	index  index
	groups []joinGroup
	// nextIndex is the index of the next group to emit. The Next method uses it if the rows are in memory.
	nextIndex int
	// nextKey is the key of the next row to emit. The Next method uses it if the rows are on disk.
	nextKey     []byte
	spilledRows uint64
}

// joinGroup holds the rows that have the same join keys. sides[i] lists the rows from side i of the join.
type joinGroup struct {
	keys  []any
	sides [][][]any
}

// NewJoined returns an empty buffer for a Join.
func NewJoined(b *Buffer, room *Room) *Joined {
	return &Joined{spillState: spillState{room: room}, buf: b, index: newIndex()}
}

func (j *Joined) newGroup(keys []any) joinGroup {
	return joinGroup{keys, make([][][]any, len(j.buf.Sides))}
}

// Put adds a row to one side of the join. The row holds the keys, followed by the other variables.
func (j *Joined) Put(side int, row []any) error {
	keys := row[:len(j.buf.Keys):len(j.buf.Keys)]
	i, added := j.index.lookupOrAdd(keys)
	if added {
		j.groups = append(j.groups, j.newGroup(keys))
	}
	sides := j.groups[i].sides
	sides[side] = append(sides[side], row[len(keys):])
	if j.charge(row, math.MaxInt) {
		return j.spill()
	}
	return nil
}

// Some returns the number of join keys in memory, and a sample of the rows. The sample covers up to limit keys. For
// each key, it has up to limit rows from each side of the join.
func (j *Joined) Some(limit int) (n int, rows []any) {
	for _, f := range j.groups[:min(len(j.groups), limit)] {
		for _, side := range f.sides {
			for _, row := range side[:min(len(side), limit)] {
				rows = append(rows, listOf(f.keys, row))
			}
		}
	}
	return len(j.groups), rows
}

// keySuffixLen is the number of bytes that follow the join keys in a spilled row's key: 1 for the join side and 8 for a
// sequence number.
const keySuffixLen = 1 + 8

// spill writes the rows to the disk.
func (j *Joined) spill() error {
	d := j.beginSpill()
	for _, f := range j.groups {
		key := appendKeys(nil, f.keys)
		n := len(key)
		for side, rows := range f.sides {
			for _, row := range rows {
				j.spilledRows++
				key = binary.BigEndian.AppendUint64(append(key[:n], byte(side)), j.spilledRows)
				val, err := encodeRow(f.keys, row)
				if err == nil {
					err = d.Set(key, val)
				}
				if err != nil {
					return err
				}
			}
		}
	}
	j.index, j.groups = newIndex(), nil
	return nil
}

// Next emits the joined rows for up to limit join keys, and reports whether more keys remain.
//
// An emitted row holds the key's values, followed by the variables of each side of the join. The row is valid only
// during the call to emit.
func (j *Joined) Next(limit int, emit func(row []any) error) (more bool, err error) {
	if j.disk != nil {
		return j.nextOnDisk(limit, emit)
	}
	for ; j.nextIndex < len(j.groups); j.nextIndex++ {
		if limit--; limit < 0 {
			return true, nil
		}
		f := j.groups[j.nextIndex]
		j.groups[j.nextIndex] = joinGroup{}
		if err := j.emitProduct(f.sides, f.keys, emit); err != nil {
			return false, err
		}
	}
	return false, nil
}

func (j *Joined) nextOnDisk(limit int, emit func(row []any) error) (more bool, err error) {
	if err := j.spill(); err != nil {
		return false, err
	}
	var f joinGroup
	var groupKey []byte
	err = j.disk.Each(j.nextKey, func(key, val []byte) (bool, error) {
		keys := key[:len(key)-keySuffixLen]
		if groupKey != nil && !bytes.Equal(groupKey, keys) {
			if err := j.emitProduct(f.sides, f.keys, emit); err != nil {
				return false, err
			}
			groupKey = nil
			if limit--; limit <= 0 {
				j.nextKey, more = bytes.Clone(key), true
				return false, nil
			}
		}
		row, err := decodeRow(val)
		if err != nil {
			return false, err
		}
		if groupKey == nil {
			groupKey, f = bytes.Clone(keys), j.newGroup(row[:len(j.buf.Keys):len(j.buf.Keys)])
		}
		side := key[len(keys)]
		f.sides[side] = append(f.sides[side], row[len(j.buf.Keys):])
		return true, nil
	})
	if err == nil && groupKey != nil {
		err = j.emitProduct(f.sides, f.keys, emit)
	}
	return more, err
}

// emitProduct emits the Cartesian product of the join's sides: every combination of one row from each side. The row
// argument is prepended to each combination.
func (j *Joined) emitProduct(sides [][][]any, row []any, emit func(row []any) error) error {
	if len(sides) == 0 {
		return emit(row)
	}
	side := j.buf.Sides[len(j.buf.Sides)-len(sides)]
	rows := sides[0]
	if len(rows) == 0 && side.Optional {
		rows = [][]any{make([]any, len(side.Vars))}
	}
	for _, r := range rows {
		if err := j.emitProduct(sides[1:], append(row, r...), emit); err != nil {
			return err
		}
	}
	return nil
}

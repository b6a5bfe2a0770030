// Package depot keeps depots: partitioned logs of records, with offsets from 0 in every
// partition and the time of each append.
package depot

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Definition is a depot as a module declares it.
type Definition struct {
	Name   string
	Global bool
	// Disallow refuses the appends of clients.
	Disallow bool
	// Partition says which of n partitions takes a record, and by what key; nil means at
	// random.
	Partition func(v any, n int) (partition int, key any, err error)
	// Field is what Partition hashes when it is HashBy; "" for another one.
	Field string
	// Every makes a tick depot: it stores nothing, and gives its topologies a nil so often.
	Every time.Duration
	// By is the name of the partitioner, for people: "HashBy(\"k1\")".
	By string
	// Migration, when given, makes new records of those that are there.
	Migration *Migration
	// RoutesUnconverted makes Partition receive an appended record before Migration converts it, as in v0.5.0.
	RoutesUnconverted bool
	// MapKeys is recordtype.Tracker.MapKeys.
	MapKeys []string
	// Unreadable, if set, is the error of every stored record that is read or migrated.
	Unreadable error
}

// HashBy partitions by the hash of a record's field; at is where the program says so.
func HashBy(at, field string) func(v any, n int) (int, any, error) {
	var literal any = field
	return func(v any, n int) (int, any, error) {
		var key any
		switch r := v.(type) {
		case *value.Record:
			key = value.Asked(r, at, field)
		case *value.Map:
			key, _ = r.Get(literal)
			value.NoteLookup(at, r, literal)
		case nil:
		default:
			return 0, nil, errcode.NoPartitioningKey.About(field).Found(v).Errorf(
				"the depot partitions by the key %q, but the record is %s, which has no keys", field, value.Describe(v))
		}
		return value.TaskOf(key, n), key, nil
	}
}

// ErrOffset is a read outside the offsets that are there; it is wrapped with the range.
var ErrOffset = errcode.BadOffset.Errorf("offset out of range")

// Partition is one task's part of a depot. It belongs to the task's thread.
type Partition struct {
	// Observe, when set, is told of every record that the migration rewrites, and whether it drops it.
	Observe func(offset int64, old, now any, dropped bool)

	name    string
	prefix  []byte
	db      *storage.DB
	start   int64
	end     int64 // the next offset to be given
	visible int64 // what is before it is committed
	last    int64 // when the last record was appended, in milliseconds
	info    []byte
	buf     []byte
	mig     *Migration
	runs    atomic.Pointer[Migration] // while its function runs
	moving  *moving                   // nil when no records are left to rewrite

	receipts receipts
	epochs   []epochStart // oldest first, without FirstEpoch
	// Types tracks the types of the stored records.
	Types recordtype.Tracker
	// Unreadable is Definition.Unreadable.
	Unreadable error
}

// Open opens a partition and finds where it ends.
func Open(db *storage.DB, module uint32, task, object int, name string) (*Partition, error) {
	p, err := openLog(db, module, task, object, name)
	if err != nil {
		return nil, err
	}
	return p, errors.Join(p.loadReceipts(), p.loadEpochs())
}

// Bounds returns the Start and the End of a stored partition.
func Bounds(db *storage.DB, module uint32, task, object int) (start, end int64, err error) {
	p, err := openLog(db, module, task, object, "")
	if err != nil {
		return 0, 0, err
	}
	return p.start, p.end, nil
}

func openLog(db *storage.DB, module uint32, task, object int, name string) (*Partition, error) {
	p := &Partition{
		name: name, db: db, prefix: storage.ObjectPrefix(module, task, storage.SpaceDepot, object),
		info: storage.ObjectPrefix(module, task, storage.SpaceDepotInfo, object),
	}
	p.Types.Prefix = recordtype.Prefix(module, task, object)
	if b, ok, err := db.Get(nil, p.info); err != nil {
		return nil, err
	} else if ok && len(b) == 8 {
		p.start = int64(binary.BigEndian.Uint64(b))
	}
	it, err := db.Iter(p.prefix, storage.After(p.prefix))
	if err != nil {
		return nil, err
	}
	if it.Last() {
		p.end = p.offset(it.Key()) + 1
		p.last = int64(binary.BigEndian.Uint64(it.Value()))
	}
	p.visible = p.end
	return p, it.Close()
}

func (p *Partition) offset(key []byte) int64 {
	return int64(binary.BigEndian.Uint64(key[len(p.prefix):]))
}

func (p *Partition) key(buf []byte, offset int64) []byte {
	return binary.BigEndian.AppendUint64(append(buf, p.prefix...), uint64(offset))
}

// Start returns the first offset that is there.
func (p *Partition) Start() int64 { return p.start }

// End returns the offset behind the last committed record.
func (p *Partition) End() int64 { return p.visible }

// Settle makes what was appended committed, or, when keep is false, forgets it.
func (p *Partition) Settle(keep bool) {
	if keep {
		p.visible = p.end
	} else {
		p.end = p.visible
		p.Types.Reset()
	}
	p.settleMoving(keep)
}

// Append gives a record its offset and writes it to the batch. Its time is not before that of the
// record before it.
func (p *Partition) Append(b *storage.Batch, millis int64, v any) int64 {
	if p.moving != nil && !p.moving.after.saved {
		p.saveMoving(b) // a restart must not count this record among the unconverted ones
	}
	off := p.end
	p.end++
	millis = max(millis, p.last)
	p.last = millis
	p.buf = p.key(p.buf[:0], off)
	n := len(p.buf)
	p.buf = binary.BigEndian.AppendUint64(p.buf, uint64(millis))
	p.buf = value.Encode(p.buf, v)
	b.Set(p.buf[:n], p.buf[n:])
	if p.Types.Concerns(p.buf[n+8:]) {
		p.Types.Note(0, recordtype.Value, v)
	}
	p.Types.Save(b)
	return off
}

// Record is a record as it was appended, or as a migration has made it.
type Record struct {
	Offset, Millis int64
	Value          any
	// Err is why the migration could not make it.
	Err error
}

// ReadError says from which offset on stored records cannot be read: they are there, or were.
type ReadError struct {
	Depot  string
	Offset int64
	Err    error
}

func (e *ReadError) Error() string { return fmt.Sprintf("read %s at %d: %v", e.Depot, e.Offset, e.Err) }

// Unwrap returns the cause.
func (e *ReadError) Unwrap() error { return e.Err }

// Read returns the records with from ≤ offset < to, without those that a migration has dropped. With a
// *ReadError it returns those before its offset.
func (p *Partition) Read(from, to int64) ([]Record, error) {
	rs, err := p.Records(from, to)
	for _, r := range rs {
		if r.Err != nil && err == nil {
			err = fmt.Errorf("read %s at %d: %w", p.name, r.Offset, r.Err)
		}
	}
	return rs, err
}

// Records is Read, where a record that cannot be migrated has an Err.
func (p *Partition) Records(from, to int64) ([]Record, error) {
	if from < p.start || to > p.visible || from > to {
		return nil, fmt.Errorf("read %s from %d to %d: %w: valid offsets are from %d (inclusive) to %d "+
			"(exclusive)", p.name, from, to, ErrOffset, p.start, p.visible)
	}
	out := slices.Grow([]Record(nil), int(min(to-from, 1024)))
	next, err := p.each(from, to, func(offset int64, row []byte) (bool, error) {
		r, ok, err := p.read(offset, row)
		if err == nil && ok {
			out = append(out, r)
		}
		return true, err
	})
	if err != nil {
		return out, &ReadError{p.name, next, err}
	}
	return out, nil
}

// Upto returns an offset up to which the records from one on have so many bytes where they are stored, about, but at
// least one of them, and at most those up to another offset.
func (p *Partition) Upto(from, to int64, bytes int) (int64, error) {
	first := from
	return p.each(from, to, func(offset int64, row []byte) (bool, error) {
		bytes -= len(row)
		return offset == first || bytes >= 0, nil
	})
}

// each visits the rows with from ≤ offset < to, in order, and returns the offset behind the last that it has
// read: with an error, that of the first that it has not.
func (p *Partition) each(from, to int64, visit func(offset int64, row []byte) (more bool, err error)) (int64, error) {
	it, err := p.db.Iter(p.key(nil, from), p.key(nil, to))
	if err != nil {
		return from, err
	}
	for ok := it.First(); ok; ok = it.Next() {
		offset := p.offset(it.Key())
		more, err := visit(offset, it.Value())
		if err != nil || !more {
			return offset, errors.Join(err, it.Close())
		}
		from = offset + 1
	}
	return from, it.Close()
}

package depot

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Tombstone is what a migration makes of a record that is to be dropped.
var Tombstone = recordtype.Tombstone

// ErrMigration marks what the function of a migration fails with.
var ErrMigration = errors.New("migration")

// Migration makes new records of those that a depot has. Offsets stay.
type Migration struct {
	// ID names it: the same id goes on where it was, another one begins again.
	ID string
	// Fn makes a new record of an old one, or Tombstone. It is also given records that are new
	// already, and those that are appended, and has to leave them as they are.
	Fn func(v any) (any, error)
	// Stored, if set, replaces Fn for the records that were stored before the migration began.
	Stored func(v any) (any, error)
	// Records describes which records Fn converts. It is nil if Fn converts none.
	Records *recordtype.Migration
	// Origin is the dataflow.Callee that Fn was made from, for tools that print the program.
	Origin any
	// Err is what is wrong with it, found where it was made.
	Err error

	// Gen counts the migrations of the depot, and Done says that there is nothing to rewrite; the
	// cluster sets them.
	Gen  int64
	Done bool
	// Undoes makes the migration skip new records, and those that the previous generation has not converted.
	Undoes bool
}

// moving is where a partition's records are rewritten: those from next on and before end are not.
type moving struct {
	key        []byte
	end        int64
	now, after position // as committed, and with what waits
	// The records from skipFrom on and before skipTo stay as they are. See Migration.Undoes.
	skipFrom, skipTo int64
}

type position struct {
	next, rows int64
	done       bool
	err        string
	saved      bool
	changed    bool // the function has changed a stored record

	inheritedErr bool // see HasInheritedError
}

// Migrate begins the migration of a partition, or takes it up where it was.
func (p *Partition) Migrate(m *Migration, module uint32, task, object int) error {
	p.mig = m
	if m == nil || m.Done {
		return nil
	}
	p.Types.Generation = m.Gen
	g, err := p.loadMoving(m, module, task, object)
	if err == nil && !g.now.done {
		p.moving = g
	}
	return err
}

func (p *Partition) loadMoving(m *Migration, module uint32, task, object int) (*moving, error) {
	g := &moving{key: storage.ObjectPrefix(module, task, storage.SpaceProgress, object), end: p.end}
	g.now.next = p.start
	if m.Undoes {
		g.skipTo = p.end
	}
	b, ok, err := p.db.Get(nil, g.key)
	if err != nil {
		return nil, err
	}
	if ok {
		v, err := value.Decode(b)
		if err != nil {
			return nil, fmt.Errorf("read the migration progress of %s: %w", p.name, err)
		}
		row, _ := v.(*value.Map)
		long := func(k string) int64 {
			v, _ := row.Get(k)
			n, _ := v.(int64)
			return n
		}
		if long("gen") == m.Gen {
			g.end, g.skipFrom, g.skipTo = long("end"), long("skipFrom"), long("skipTo")
			changed, _ := row.Get("changed") // earlier releases did not record it
			done, _ := row.Get("done")
			failure, _ := row.Get("err")
			g.now = position{
				next: long("next"), rows: long("rows"), done: done == true, saved: true,
				changed: changed != false && long("rows") > 0, inheritedErr: failure != nil && failure != "",
			}
		} else if m.Undoes && long("gen") == m.Gen-1 {
			g.skipFrom, g.skipTo = long("next"), long("end")
		}
	}
	g.after = g.now
	return g, nil
}

// Migrating reports whether the partition has records left to rewrite.
func (p *Partition) Migrating() bool { return p.moving != nil && !p.moving.after.done }

// Frontier returns the key of the next record that the migration rewrites, and a test for the keys of the records that
// it will not convert. Keys omit the partition's prefix. Both results are nil if no migration is running.
func (p *Partition) Frontier() (next []byte, converted func(key []byte) bool) {
	g := p.moving
	if g == nil {
		return nil, nil
	}
	return binary.BigEndian.AppendUint64(nil, uint64(g.now.next)), func(key []byte) bool {
		offset := int64(binary.BigEndian.Uint64(key))
		return offset >= g.end || offset >= g.skipFrom && offset < g.skipTo
	}
}

// HasInheritedError reports whether the migration failed before the partition was opened, and no retry has
// been committed since.
func (p *Partition) HasInheritedError() bool { return p.moving != nil && p.moving.now.inheritedErr }

// Running returns the migration while its function runs, else nil. Any goroutine may ask.
func (p *Partition) Running() *Migration { return p.runs.Load() }

// Migrated returns what becomes of a record that is appended, and whether it is dropped.
func (p *Partition) Migrated(v any) (out any, dropped bool, err error) {
	if p.mig == nil || p.mig.Undoes {
		return v, false, nil
	}
	return p.apply(p.mig.Fn, v)
}

// convert is Migrated for a stored record that has not been rewritten.
func (p *Partition) convert(offset int64, v any) (out any, dropped bool, err error) {
	switch {
	case offset >= p.moving.skipFrom && offset < p.moving.skipTo:
		return v, false, nil
	case p.mig.Stored != nil:
		return p.apply(p.mig.Stored, v)
	}
	return p.apply(p.mig.Fn, v)
}

func (p *Partition) apply(fn func(any) (any, error), v any) (out any, dropped bool, err error) {
	p.runs.Store(p.mig)
	out, err = fn(v)
	if p.runs.Store(nil); err != nil {
		return nil, false, fmt.Errorf("%w %q of %s: %w", ErrMigration, p.mig.ID, p.name, err)
	}
	return out, value.Equal(out, Tombstone), nil
}

// Drop gives an offset to a record that is dropped.
func (p *Partition) Drop(b *storage.Batch, millis int64) int64 {
	off := p.end
	p.end++
	p.bury(b, off, millis)
	return off
}

// bury writes a record without a value: reads leave it out.
func (p *Partition) bury(b *storage.Batch, offset, millis int64) {
	b.Set(p.key(nil, offset), binary.BigEndian.AppendUint64(nil, uint64(millis)))
}

// Rewrite rewrites up to n records, as a part of a batch that Settle ends. failed is why it did not come so
// far: the function, or a record that cannot be read.
func (p *Partition) Rewrite(b *storage.Batch, n int) (failed error) {
	g := p.moving
	at := &g.after
	at.err, at.inheritedErr = "", false
	at.next = max(at.next, min(p.start, g.end)) // what is trimmed stays so
	to := min(g.end, at.next+int64(n))
	at.next, failed = p.each(at.next, to, func(offset int64, row []byte) (bool, error) {
		if len(row) > 8 {
			if err := p.rewrite(b, offset, row); err != nil {
				return false, err
			}
		}
		at.rows++
		return true, nil
	})
	if failed != nil {
		failed = fmt.Errorf("record at offset %d: %w", at.next, failed)
		at.err = failed.Error()
	} else {
		at.next = to
		at.done = to >= g.end
	}
	if p.Types.Save(b); at.done {
		p.Types.Migrated(b, 0, p.mig.Gen)
	}
	p.saveMoving(b)
	return failed
}

func (p *Partition) saveMoving(b *storage.Batch) {
	g, at := p.moving, &p.moving.after
	at.saved = true
	b.Set(g.key, value.Encode(nil, value.MapOf("gen", p.mig.Gen, "next", at.next, "end", g.end, "rows", at.rows,
		"done", at.done, "err", at.err, "changed", at.changed, "skipFrom", g.skipFrom, "skipTo", g.skipTo)))
}

func (p *Partition) rewrite(b *storage.Batch, offset int64, row []byte) error {
	v, err := value.Decode(row[8:])
	if err = errors.Join(err, p.Unreadable); err != nil {
		return err
	}
	out, dropped, err := p.convert(offset, v)
	if !dropped {
		p.Types.Note(0, recordtype.Value, out)
	}
	switch {
	case err != nil:
		return err
	case dropped:
		p.bury(b, offset, int64(binary.BigEndian.Uint64(row)))
	case value.Equal(v, out):
		return nil
	default:
		b.Set(p.key(nil, offset), value.Encode(append([]byte{}, row[:8]...), out))
	}
	p.moving.after.changed = true
	if p.Observe != nil {
		p.Observe(offset, v, out, dropped)
	}
	return nil
}

// read returns the record of a row; ok is false for one that is dropped.
func (p *Partition) read(offset int64, row []byte) (r Record, ok bool, err error) {
	r = Record{Offset: offset, Millis: int64(binary.BigEndian.Uint64(row))}
	if len(row) == 8 {
		return r, false, nil
	}
	if r.Err = p.Unreadable; r.Err != nil {
		return r, true, nil
	}
	if r.Value, err = value.Decode(row[8:]); err != nil {
		return r, false, err
	}
	if g := p.moving; g != nil && offset >= g.now.next && offset < g.end {
		var dropped bool
		r.Value, dropped, r.Err = p.convert(offset, r.Value)
		return r, !dropped, nil
	}
	return r, true, nil
}

func (p *Partition) settleMoving(keep bool) {
	g := p.moving
	switch {
	case g == nil:
	case !keep:
		g.after = g.now
	default:
		if g.now = g.after; g.now.done {
			p.moving = nil
		}
	}
}

// Unconverted reports whether the store shows that a partition has neither changed nor received a record since a
// generation began.
func Unconverted(db *storage.DB, module uint32, task, object int, generation int64) bool {
	p, err := Open(db, module, task, object, "")
	if err != nil {
		return false
	}
	g, err := p.loadMoving(&Migration{Gen: generation}, module, task, object)
	return err == nil && !g.now.changed && g.end == p.end
}

package pstate

import (
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Moving is how far the migration of a partition has come.
type Moving struct {
	// Rows is how many rows it has looked at.
	Rows int64
	Done bool
	// Err is why it does not go on, "" while it does.
	Err string
}

// cursor is where a migration is in each of its parts.
type cursor struct {
	Moving
	parts        []position
	inheritedErr bool // see HasInheritedError
}

// moving is the migration of a partition until it is done. Reads of unconverted rows go through its functions.
type moving struct {
	m         *migration
	stored    []byte // the key of the cursor's row
	marks     []byte // see marksPrefix
	gen       int64
	now, next cursor // as committed, and with what waits
	advanced  bool   // next may differ from now
	tracked   bool   // no release without changedKey has run the migration
}

// MovingKey is where a partition keeps how far its migration has come.
func MovingKey(module uint32, task, object int) []byte {
	return storage.ObjectPrefix(module, task, storage.SpaceProgress, object)
}

// ReadMoving reads how far the migration with the number gen has come on a task.
func ReadMoving(db storage.Reader, module uint32, task, object int, gen int64) (Moving, error) {
	progress, _, err := readCursor(db, MovingKey(module, task, object), gen)
	return progress, err
}

// readCursor returns the progress of a generation, and the stored cursor of whichever generation ran last.
func readCursor(db storage.Reader, key []byte, gen int64) (progress Moving, stored *value.Map, err error) {
	b, ok, err := db.Get(nil, key)
	if err != nil || !ok {
		return progress, nil, err
	}
	v, err := value.Decode(b)
	stored, _ = v.(*value.Map)
	if at(stored, "gen") == gen {
		progress.Rows, _ = at(stored, "rows").(int64)
		progress.Done, _ = at(stored, "done").(bool)
		progress.Err, _ = at(stored, "err").(string)
	}
	return progress, stored, err
}

// DeleteNodes deletes the rows of structures that an Evolution says are gone.
func DeleteNodes(b *storage.Batch, module uint32, task, object int, nodes []int) {
	for _, n := range nodes {
		facts := append(recordtype.Prefix(module, task, object), byte(n))
		b.DeleteRange(facts, storage.After(facts))
		for _, s := range []storage.Space{storage.SpaceRows, storage.SpaceSizes} {
			prefix := append(storage.ObjectPrefix(module, task, s, object), byte(n))
			b.DeleteRange(prefix, storage.After(prefix))
		}
	}
}

// Migrates returns the number of the definition's migration, whether it declares one, and whether
// that had not come to its end everywhere when the module was launched.
func (d *Definition) Migrates() (gen int64, declared, on bool) {
	return d.gen, d.migration != nil, d.migration != nil && !d.migration.done
}

// StoredMigration is Migrates of a Shape.
func StoredMigration(shape *value.Map) (gen int64, on bool) {
	gen, _ = at(shape, "gen").(int64)
	m := readMigration(at(shape, "migration"))
	return gen, len(m.ids) > 0 && !m.done
}

// MigrationIDs returns the IDs of a Shape's migrations, by their places in the schema.
func MigrationIDs(shape *value.Map) map[string]string {
	return readMigration(at(shape, "migration")).ids
}

// HasMigration reports whether a Shape has a migration with the given ID.
func HasMigration(shape *value.Map, id string) bool {
	return slices.Contains(slices.Collect(maps.Values(readMigration(at(shape, "migration")).ids)), id)
}

// openMoving finds where the migration of a partition is.
func openMoving(db *storage.DB, module uint32, task, object int, d *Definition) (*moving, error) {
	if _, _, on := d.Migrates(); !on {
		return nil, nil
	}
	g := &moving{
		m: d.migration, gen: d.gen, stored: MovingKey(module, task, object), marks: marksPrefix(module, task, object),
	}
	progress, stored, err := readCursor(db, g.stored, g.gen)
	if err != nil {
		return nil, fmt.Errorf("read the migration progress of %s: %w", d.Name, err)
	}
	if progress.Done {
		return nil, nil
	}
	g.now = cursor{progress, g.m.positions(stored, g.gen), progress.Err != ""}
	g.next, g.tracked = g.now, progress.Rows == 0 || at(stored, "tracked") == true
	return g, nil
}

// Migrating reports whether the partition has something left to migrate.
func (p *Partition) Migrating() bool { return p.mig != nil && !p.mig.next.Done }

// HasInheritedError reports whether the migration failed before the partition was opened, and no retry has
// been committed since.
func (p *Partition) HasInheritedError() bool { return p.mig != nil && p.mig.now.inheritedErr }

// moved makes the new value of what stands at a migrated place; at is called for an error.
func (p *Partition) moved(q *place, v any, at func() []any) (any, error) {
	out, err := q.convert(v, &p.runs, at)
	if err != nil {
		return nil, MigrationError{fmt.Errorf("migration %q of %s (%s): %w", q.mig.ID, p.name, keysString(at()), err)}
	}
	return out, nil
}

// convert is remake, followed by a check of the result against the schema.
func (p *place) convert(v any, runs *atomic.Pointer[Migration], at func() []any) (any, error) {
	out, err := p.remake(v, runs)
	if err == nil && p.s.Kind == FixedSchema {
		err = p.noStructures(out)
	}
	if err == nil {
		if err = p.s.check(out); err != nil {
			err = under(err, at()...)
		}
	}
	return out, err
}

// MigrationError reports that a migration could not convert a stored value.
type MigrationError struct{ Err error }

// Error returns the message of Err.
func (e MigrationError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e MigrationError) Unwrap() error { return e.Err }

// current is moved for the value of a row that may already be converted.
func (p *Partition) current(q *place, key string, view View, v any, at func() []any) (any, error) {
	if converted, err := rowsOf(p).converted(key, view); converted || err != nil {
		return v, err
	}
	return p.moved(q, v, at)
}

// Running returns the migration whose function runs, nil for none. Any goroutine may ask.
func (p *Partition) Running() *Migration { return p.runs.Load() }

// remake applies the functions at a place, and then those of the places inside; runs has the one that runs.
func (p *place) remake(v any, runs *atomic.Pointer[Migration]) (out any, err error) {
	if out = v; v != nil && p.mig != nil {
		runs.Store(p.mig)
		out, err = p.mig.Fn(v)
		if runs.Store(nil); err != nil {
			return nil, err
		}
	}
	if !p.deep() || p.elem != nil && p.elem.mig == nil && !p.elem.deep() {
		return out, nil
	}
	switch c := out.(type) {
	case *value.Map:
		for k, e := range c.All() {
			q := p.at(k)
			if q == nil || q.mig == nil && !q.deep() {
				continue
			}
			if e, err = q.remake(e, runs); err != nil {
				return nil, err
			}
			c = c.Set(k, e)
		}
		return c, nil
	case *value.List:
		if p.elem == nil { // the check of the schema rejects it
			break
		}
		var es []any
		for e := range c.All() {
			if e, err = p.elem.remake(e, runs); err != nil {
				return nil, err
			}
			es = append(es, e)
		}
		return value.NewList(es...), nil
	}
	return out, nil
}

// noStructures refuses a value for what has rows of its own, which a migration leaves where it is.
func (p *place) noStructures(v any) error {
	m, _ := v.(*value.Map)
	for k, f := range p.fields {
		if e, ok := m.Get(k); ok && f.deep() && !(e == nil && f.inRow(e)) {
			return fmt.Errorf("the migration function returned a value for the subindexed key %q: omit that key", k)
		}
	}
	return nil
}

// Migrate migrates up to n rows; the changes wait for Flush. An error is one of the migration's
// functions: the row is met again by the next Migrate.
func (p *Partition) Migrate(n int) error {
	g := p.mig
	if g == nil {
		return nil
	}
	g.next.Err, g.next.parts, g.advanced = "", slices.Clone(g.next.parts), true
	g.next.inheritedErr = false
	for i := range g.m.parts {
		at := &g.next.parts[i]
		if at.done {
			continue
		}
		did, err := p.migratePart(&g.m.parts[i], at, n)
		if err != nil {
			g.next.Err = err.Error()
			return err
		}
		n -= did
		if n <= 0 {
			return nil
		}
		*at = position{done: true, since: at.since}
	}
	g.next.Done = true
	return nil
}

// migratePart migrates up to n rows of a part; fewer when there are no more.
func (p *Partition) migratePart(part *part, at *position, n int) (did int, err error) {
	if part.in == nil {
		v, ok, err := rowsOf(p).get(cellKey, Pending)
		if err != nil {
			return 0, err
		}
		if !ok {
			v = p.def.born
		}
		out, err := p.current(part.pl, string(cellKey), Pending, v, func() []any { return nil })
		rowsOf(p).types.Note(0, recordtype.Value, out)
		if err == nil && (!ok && out != nil || !value.Equal(v, out)) {
			p.rowMoved(nil, v, out, ClassSchema)
			rowsOf(p).put(cellKey, out)
		}
		p.mig.next.Rows++
		return 0, err
	}
	type row struct {
		key       string
		v         any
		converted bool
	}
	var rows []row
	prefix := []byte{inRows, byte(part.in.node)}
	lo := string(prefix)
	if k := at.key; k != "" {
		lo = k + "\x00"
	}
	marks, err := rowsOf(p).scanMarks(lo, above(prefix), false, Pending)
	if err != nil {
		return 0, err
	}
	err = rowsOf(p).scan(lo, above(prefix), false, Pending, func(k string, v any) (bool, error) {
		converted, err := marks.converted(k)
		rows = append(rows, row{k, v, converted && !part.pl.indexed()})
		return len(rows) < n, err
	})
	if marks != nil {
		marks.close()
	}
	for _, r := range rows {
		previous := at.key
		at.key = r.key // before the write, which then needs no mark
		if err == nil && !r.converted {
			err = p.migrateRow(part, r.key, r.v)
		} else if at.undone != nil { // the facts about a skipped row must outlast the migration
			rowsOf(p).types.Note(part.node(), recordtype.Value, r.v)
		}
		if err != nil {
			at.key = previous
			return did, err
		}
		p.mig.next.Rows++
		did++
	}
	return did, err
}

// migrateRow migrates one element of a structure.
func (p *Partition) migrateRow(part *part, key string, v any) error {
	q := part.pl
	if v == nil { // nil, or subindexed already
		return nil
	}
	var keys []any
	ends := []int{0} // of the keys before each, in the row's key
	for rest := []byte(key[2:]); len(rest) > 0; {
		k, r, err := value.ReadKey(rest)
		if err != nil {
			return err
		}
		keys, rest = append(keys, k), r
		ends = append(ends, len(key)-2-len(r))
	}
	at, left := []any{}, keys
	for _, name := range part.way {
		if name != "" {
			at = append(at, name)
			continue
		}
		at, left = append(at, left[0]), left[1:]
	}
	out, err := p.moved(q, v, func() []any { return at })
	if err != nil || value.Equal(v, out) && !q.indexed() {
		rowsOf(p).types.Note(part.node(), recordtype.Value, out)
		return err
	}
	p.rowMoved(at, v, out, part.in.s.Kind)
	if !q.indexed() {
		rowsOf(p).put([]byte(key), out)
		return nil
	}
	n := len(keys) - 1
	c := &coll{p: p, pl: part.in, view: Pending, key: []byte(key[2 : 2+ends[n]])}
	p.store(c, q, keys[n], []byte(key), out)
	return nil
}

// rowMoved tells the journal.
func (p *Partition) rowMoved(at []any, v, out any, in SchemaKind) {
	if p.Observe != nil {
		p.observe(Write{append([]any{}, at...), v, out, false, in})
	}
}

// settleMoving ends the batch for the migration.
func (p *Partition) settleMoving(keep bool) {
	g := p.mig
	switch {
	case g == nil:
	case !keep:
		g.next, g.advanced = g.now, false
	default:
		g.advanced = false
		if g.now = g.next; g.now.Done {
			p.mig, rowsOf(p).mig = nil, nil
		}
	}
}

// elemMoved returns an element of a structure whose elements are being migrated, given its row.
func (c *coll) elemMoved(q *place, k, v any, key []byte, converted bool) (any, error) {
	at := func() []any { return append(c.where(), k) }
	switch {
	case !q.deep():
		if v == nil || converted {
			return v, nil
		}
		return c.p.moved(q, v, at)
	case !q.indexed() || v == nil:
		return c.child(q, k, key), nil
	}
	out, err := c.p.moved(q, v, at)
	if err != nil {
		return nil, err
	}
	return &unmoved{c: c, q: q, k: k, v: out, key: append([]byte{}, key...), at: at()}, nil
}

var _ path.Struct = (*unmoved)(nil)

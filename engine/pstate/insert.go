package pstate

import "slices"

// This file speeds up inserts into collections that track their size. To update the size, a write must know whether the
// element already exists, which normally takes a read. But an element after the collection's last key is certainly new,
// so the read can be skipped. Such inserts are typical of lists, logs and time series.

// tail remembers the last key of a collection. Any greater key is new, so it can be inserted without a read.
//
// coll.resize keeps the tail up to date whenever it writes the row that holds the collection's size. If that row is
// evicted, rolled back or written by other code, the tail may be stale and is dropped.
type tail struct {
	// lastKey starts out as the row key of the latest insert. After tailRun inserts in ascending order, it becomes an
	// upper bound: no row of the collection has a greater key.
	lastKey []byte
	// run counts the consecutive inserts with ascending keys.
	run int
}

// tailRun is the number of consecutive ascending inserts after which a collection tracks its greatest key. Any greater
// key must be new, so inserting it needs no read.
const tailRun = 8

// maxScanned is the number of recently scanned keys that rows.scanned remembers. These keys are known to exist, so
// writes to them can skip the existence check.
const maxScanned = 32

func (r *rows) dropTail(key string) {
	if key[0] == inSizes && len(r.tails) > 0 {
		delete(r.tails, key)
	}
}

// exists reports whether the collection has the element k, without reading storage if possible. The second argument is
// the storage key of that element's row.
func (c *coll) exists(k any, key []byte) (bool, error) {
	r := rowsOf(c.p)
	if r.meter == nil && r.isAbsent(key) {
		return false, nil
	}
	// Recent scans and inserts often reveal the answer without a read. This shortcut is off in two cases:
	//  - Reads are being counted (r.meter). The counts must not depend on what is cached.
	//  - A migration is running (c.p.mig). It writes rows of its own.
	if r.meter == nil && c.p.mig == nil && r.cached(key) == nil {
		if len(r.gone) == 0 && slices.Contains(r.scanned, string(key)) {
			return true, nil
		}
		if c.p.key = c.sizeKey(c.p.key[:0]); r.cached(c.p.key) != nil {
			t := r.tails[string(c.p.key)]
			n, _, err := c.size()
			if i, _ := k.(int64); err != nil || n == 0 || c.pl.s.Kind == ListSchema && i >= n ||
				t != nil && t.run == tailRun && string(key) > string(t.lastKey) {
				return false, err
			}
		}
	}
	_, ok, err := r.get(key, c.view)
	return ok, err
}

// resize adjusts the collection's stored size. Call it with a delta of 1 before inserting an element, or -1 before
// deleting one. key is the element's row key.
func (c *coll) resize(key []byte, delta int64) error {
	n, _, err := c.size()
	if err != nil {
		return err
	}
	r := rowsOf(c.p)
	c.p.key = c.sizeKey(c.p.key[:0])
	t := r.tails[string(c.p.key)]
	r.put(c.p.key, n+delta)
	if n < tailRun || r.meter != nil || c.p.mig != nil || c.pl.s.Kind == ListSchema {
		return nil
	}
	if t == nil {
		if f := r.filterOf(key); f != nil && string(key) < f.end && !f.isCrowded() {
			return nil // the filter spares the reads already, and a tail begins with a scan
		}
		t = &tail{}
	}
	if delta > 0 {
		if err := c.updateTail(t, key); err != nil {
			return err
		}
	}
	if r.tails == nil {
		r.tails = map[string]*tail{}
	}
	r.tails[r.cached(c.p.key).key] = t
	return nil
}

// updateTail records the insert of key in t. After tailRun consecutive ascending inserts, t starts to track the
// collection's greatest key.
func (c *coll) updateTail(t *tail, key []byte) error {
	ascending := string(key) > string(t.lastKey)
	if ascending || t.run < tailRun {
		t.lastKey = append(t.lastKey[:0], key...)
	}
	switch {
	case t.run == tailRun:
	case !ascending:
		t.run = 0
	default:
		if t.run++; t.run == tailRun {
			return rowsOf(c.p).scan(string(key), above(key[:2+len(c.key)]), true, Pending, func(k string, _ any) (bool, error) {
				t.lastKey = []byte(k)
				return false, nil
			})
		}
	}
	return nil
}

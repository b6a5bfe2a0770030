package pstate

import "slices"

// A collection that tracks its size must know whether a write adds an element or replaces one, which normally takes a
// read. Lists, logs and time series mostly add elements after the last one. Such an element is certainly new, so the
// code in this file skips the read.

// tail tracks the last key of a collection, so that inserts after that key can skip the existence check.
//
// A tail is correct only if it has seen every insert. Inserts are detected through the row that holds the collection's
// size: the tail is dropped if that row is evicted, rolled back, or written by any code other than coll.resize.
type tail struct {
	// last is the row key of the latest insert. After tailRun ascending inserts, it is instead an upper bound on all
	// row keys of the collection.
	last []byte
	// run counts the consecutive inserts with ascending keys.
	run int
}

// tailRun is the number of consecutive inserts with ascending keys after which a collection looks up its greatest key.
// The lookup costs a scan, but lets later ascending inserts skip the existence check.
const tailRun = 8

// maxScanned limits how many recently scanned keys are remembered in rows.scanned. A transform over a range writes the
// rows that it has just scanned. Remembering their keys saves each write a read to check whether the row exists.
const maxScanned = 32

func (r *rows) dropTail(key string) {
	if key[0] == inSizes && len(r.tails) > 0 {
		delete(r.tails, key)
	}
}

// exists reports whether the collection contains the element k, without reading storage if possible. The key argument
// is the element's row key.
func (c *coll) exists(k any, key []byte) (bool, error) {
	r := rowsOf(c.p)
	// Try to answer without reading storage. Do not try while costs are counted, because the counts must not depend on
	// the cache, or during a migration, which writes rows of its own.
	if r.meter == nil && c.p.mig == nil && r.cached(key) == nil {
		if len(r.gone) == 0 && slices.Contains(r.scanned, string(key)) {
			return true, nil
		}
		if c.p.key = c.sizeKey(c.p.key[:0]); r.cached(c.p.key) != nil {
			t := r.tails[string(c.p.key)]
			n, _, err := c.size()
			if i, _ := k.(int64); err != nil || n == 0 || c.pl.s.Kind == ListSchema && i >= n ||
				t != nil && t.run == tailRun && string(key) > string(t.last) {
				return false, err
			}
		}
	}
	_, ok, err := r.get(key, c.view)
	return ok, err
}

// resize updates the collection's size before the element with the given row key is inserted (by = 1) or deleted (by =
// -1).
func (c *coll) resize(key []byte, by int64) error {
	n, _, err := c.size()
	if err != nil {
		return err
	}
	r := rowsOf(c.p)
	c.p.key = c.sizeKey(c.p.key[:0])
	t := r.tails[string(c.p.key)]
	r.put(c.p.key, n+by)
	if n < tailRun || r.meter != nil || c.p.mig != nil || c.pl.s.Kind == ListSchema {
		return nil
	}
	if t == nil {
		t = &tail{}
	}
	if by > 0 {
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

// updateTail records in t that a row with the given key is being inserted.
func (c *coll) updateTail(t *tail, key []byte) error {
	ascending := string(key) > string(t.last)
	if ascending || t.run < tailRun {
		t.last = append(t.last[:0], key...)
	}
	switch {
	case t.run == tailRun:
	case !ascending:
		t.run = 0
	default:
		if t.run++; t.run == tailRun {
			return rowsOf(c.p).scan(string(key), above(key[:2+len(c.key)]), true, Pending, func(k string, _ any) (bool, error) {
				t.last = []byte(k)
				return false, nil
			})
		}
	}
	return nil
}

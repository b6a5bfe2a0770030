package pstate

import "slices"

// A collection that tracks its size must know whether a write adds an element or replaces one, which normally takes a
// read. Lists, logs and time series mostly add elements after the last one. Such an element is certainly new, so the
// code in this file skips the read.

// tail tracks the last key of a collection, so that inserts after that key can skip the existence check.
//
// Every insert writes the row that holds the collection's size. The tail is dropped if anything except resize writes
// that row, so the tail cannot miss an insert. It is also dropped if that row is evicted or rolled back.
type tail struct {
	// last is the row key of the latest insert. Once the run counter has reached tailRun, no element has a greater key.
	last []byte
	// run counts the consecutive inserts with ascending keys.
	run int
}

// tailRun is the number of ascending inserts after which a scan for the last element is likely to pay off.
const tailRun = 8

// maxScanned is the maximum length of rows.scanned, the list of recently scanned keys. A transform of a range writes
// the rows that it has just scanned. The list proves that those rows exist, which saves a read for each.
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
	// The shortcuts below skip the read. They are disabled while costs are counted, because the counts must not depend
	// on the cache. They are also disabled during a migration, which writes rows of its own.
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

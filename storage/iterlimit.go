package storage

import "github.com/cockroachdb/pebble/v2"

// Passed returns the number of entries that the iterator has examined, including tombstones and
// overwritten values that it skipped.
func (i *Iter) Passed() int { return int(pebbleIter(i).Stats().InternalStats.PointCount) }

// The next four methods are like SeekGE, SeekLT, Next and Prev, but stop at a limit. A nil limit means no limit. If
// limited is true, the iterator reached the limit without finding a key. Keys may exist beyond the limit, and the next
// call must be a seek.

// SeekGETo moves to the first key in the range [key, limit). The "limited" result is true if it stopped at the limit.
func (i *Iter) SeekGETo(key, limit []byte) (ok, limited bool) {
	return stopped(pebbleIter(i).SeekGEWithLimit(key, limit))
}

// SeekLTTo moves to the last key in the range [limit, key). The "limited" result is true if it stopped at the limit.
func (i *Iter) SeekLTTo(key, limit []byte) (ok, limited bool) {
	return stopped(pebbleIter(i).SeekLTWithLimit(key, limit))
}

// NextTo moves to the next key below limit. The "limited" result is true if it stopped at the limit.
func (i *Iter) NextTo(limit []byte) (ok, limited bool) {
	return stopped(pebbleIter(i).NextWithLimit(limit))
}

// PrevTo moves to the previous key at or above limit. The "limited" result is true if it stopped at the limit.
func (i *Iter) PrevTo(limit []byte) (ok, limited bool) {
	return stopped(pebbleIter(i).PrevWithLimit(limit))
}

func stopped(s pebble.IterValidityState) (ok, limited bool) {
	return s == pebble.IterValid, s == pebble.IterAtLimit
}

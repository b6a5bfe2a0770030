package storage

import "github.com/cockroachdb/pebble/v2"

// Passed returns how many entries the iterator has looked at: those that it stopped at, and what
// Pebble still keeps of deleted keys and of older values, which it has to step over.
func (i *Iter) Passed() int { return int(pebbleIter(i).Stats().InternalStats.PointCount) }

// The four that follow move like those without To, but not across limit, nil for none. Where there
// is no key on this side of it, limited says that there may be some on the other: next comes a seek.

// SeekGETo moves to the first key at or above key and below limit.
func (i *Iter) SeekGETo(key, limit []byte) (ok, limited bool) {
	return stopped(pebbleIter(i).SeekGEWithLimit(key, limit))
}

// SeekLTTo moves to the last key below key and at or above limit.
func (i *Iter) SeekLTTo(key, limit []byte) (ok, limited bool) {
	return stopped(pebbleIter(i).SeekLTWithLimit(key, limit))
}

// NextTo moves to the next key below limit.
func (i *Iter) NextTo(limit []byte) (ok, limited bool) {
	return stopped(pebbleIter(i).NextWithLimit(limit))
}

// PrevTo moves to the key before, at or above limit.
func (i *Iter) PrevTo(limit []byte) (ok, limited bool) {
	return stopped(pebbleIter(i).PrevWithLimit(limit))
}

func stopped(s pebble.IterValidityState) (ok, limited bool) {
	return s == pebble.IterValid, s == pebble.IterAtLimit
}

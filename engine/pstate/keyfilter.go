package pstate

import (
	"math/bits"

	"github.com/cespare/xxhash/v2"
)

// This file answers reads of rows that do not exist, which most inserts and all checks for duplicates begin with. Such
// a read is expensive in Pebble, which must search every write buffer and every level.

// keyFilter is a Bloom filter of the keys of one node in one space. It contains every stored key below end, and the key
// of every dirty row. Deleted keys stay in it until it is rebuilt.
//
// Reads that find nothing in storage pay for building it, a slice at a time. A node without such reads has no filter.
type keyFilter struct {
	words []uint64 // a key sets four bits of one word; nil while there is no filter
	keys  int      // the number of additions that set a bit
	end   string
	// credit is the number of entries that the next slice may examine. It is negative after a slice that cost more.
	credit int
}

const (
	// A read that finds nothing takes about as long as stepping over missEntries entries of up to entryBytes bytes.
	missEntries, entryBytes = 64, 128
	// sliceEntries is the credit at which a slice is read. A slice can take longer, because it crosses a run of
	// tombstones in one step.
	sliceEntries = 8 << 10
	// A filter starts with firstWords words, and is rebuilt filterGrowth times as large when it is crowded.
	firstWords, filterGrowth = 256, 4
	// These are keys for each word. A crowded filter passes about 2% of the absent keys, and a useless one about half.
	crowdedKeys, uselessKeys = 6, 24
)

func (f *keyFilter) locate(hash uint64) (word *uint64, mask uint64) {
	i, _ := bits.Mul64(hash, uint64(len(f.words)))
	return &f.words[i], 1<<(hash&63) | 1<<(hash>>6&63) | 1<<(hash>>12&63) | 1<<(hash>>18&63)
}

// add adds a key, and reports whether it was certainly not in the filter.
func (f *keyFilter) add(key []byte) (isNew bool) {
	word, mask := f.locate(xxhash.Sum64(key))
	if isNew = *word&mask != mask; isNew {
		*word |= mask
		f.keys++
	}
	return isNew
}

func (f *keyFilter) isCrowded() bool { return f.keys >= crowdedKeys*len(f.words) }

// filterIndex returns the index in rows.filters for a row's key.
func filterIndex(space, node byte) int { return int(node)*(inMarks+1) + int(space) }

// filterOf returns the filter of a row's key, or nil.
func (r *rows) filterOf(key []byte) *keyFilter {
	if i := filterIndex(key[0], key[1]); i < len(r.filters) && r.filters[i].words != nil {
		return &r.filters[i]
	}
	return nil
}

// isAbsent reports whether a row is known not to exist.
func (r *rows) isAbsent(key []byte) bool {
	f := r.filterOf(key)
	if f == nil || string(key) >= f.end {
		return false
	}
	word, mask := f.locate(xxhash.Sum64(key))
	return *word&mask != mask
}

// noteKey must be called for each row that a batch puts. It reports whether the row is known to be new.
func (r *rows) noteKey(key []byte) (isNew bool) {
	f := r.filterOf(key)
	return f != nil && f.add(key) && string(key) < f.end
}

// noteMiss is called when storage does not have a row. It advances the filter of the row's node.
func (r *rows) noteMiss(key string) {
	if key[0] == inMarks || r.budget.limit == 0 {
		return
	}
	i, node := filterIndex(key[0], key[1]), key[:2]
	if i >= len(r.filters) {
		r.filters = append(r.filters, make([]keyFilter, i+1-len(r.filters))...)
	}
	f := &r.filters[i]
	f.credit += missEntries
	n := len(f.words)
	if n == 0 && f.credit < sliceEntries {
		return
	}
	larger := min(max(firstWords, filterGrowth*n), n+r.budget.limit/8-r.budget.filterWords)
	if f.isCrowded() && larger > n+n/2 {
		r.resetFilter(f, node, larger)
	}
	if f.credit < sliceEntries {
		return
	}
	if f.keys >= uselessKeys*len(f.words) || r.extendFilter(f, node) != nil {
		// Try again much later: by then, rows may have been deleted, or other filters may have released their memory.
		// Another read of an unreadable row will report the error.
		f.credit = -missEntries * uselessKeys * len(f.words)
		r.resetFilter(f, node, 0)
	}
}

// resetFilter replaces f with a filter of the given size that covers no stored keys yet.
func (r *rows) resetFilter(f *keyFilter, node string, words int) {
	r.budget.filterWords += words - len(f.words)
	if *f = (keyFilter{end: node, credit: f.credit}); words == 0 {
		return
	}
	f.words = make([]uint64, words)
	for w := range r.dirty.all {
		if w.key[:2] == node {
			f.add([]byte(w.key))
		}
	}
}

// extendFilter spends the credit of f on adding the stored keys from f.end on.
func (r *rows) extendFilter(f *keyFilter, node string) error {
	last := above([]byte(node))
	if f.end == last {
		f.credit = 0
		return nil
	}
	it, err := r.db.Iter(r.stored(nil, f.end), r.stored(nil, last))
	if err != nil {
		return err
	}
	f.end = last
	key, live := []byte{node[0]}, 0
	for ok := it.First(); ok; ok = it.Next() {
		key = append(key[:1], it.Key()[len(r.prefix[node[0]]):]...)
		if f.credit <= 0 {
			f.end = string(key)
			break
		}
		f.add(key)
		f.credit -= 1 + len(it.Value())/entryBytes
		live++
	}
	f.credit = min(f.credit-(it.Passed()-live), 0)
	return it.Close()
}

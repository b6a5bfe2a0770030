package pstate

import (
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file moves rows into and out of the EncodedCache. An entry there is the committed value, unless the partition
// also has the decoded row, which hides the entry. A hidden entry can be stale or uncommitted, so the partition
// replaces or removes it when it drops a row that is not marked as encoded.

// encodedKey converts a row's key to its key in the EncodedCache. The next call overwrites the result.
func (r *rows) encodedKey(key string) []byte {
	if r.namespace == 0 {
		r.namespace = r.budget.encoded.namespaces.Add(1)
	}
	r.keyBuf = append(binary.AppendUvarint(r.keyBuf[:0], r.namespace), key...)
	return r.keyBuf
}

// putEncoded caches val, the encoding of w. An empty entry means that the row is known not to exist.
func (r *rows) putEncoded(w *row, val []byte) {
	r.budget.encoded.put(r.encodedKey(w.key), val)
	w.encoded, r.cachesAbsence = true, r.cachesAbsence || len(val) == 0
}

func (r *rows) removeEncoded(key string) {
	if r.namespace != 0 {
		r.budget.encoded.remove(r.encodedKey(key))
	}
}

// fetch fills in the row w from the EncodedCache or from storage. It returns the length of the row's encoding.
func (r *rows) fetch(w *row) (n int, err error) {
	if r.namespace != 0 {
		var ok bool
		if r.buf, ok, w.encoded = r.budget.encoded.get(r.buf[:0], r.encodedKey(w.key)); ok {
			if !w.encoded {
				r.putEncoded(w, r.buf)
			}
			if w.has = len(r.buf) > 0; w.has {
				w.val, err = value.Decode(r.buf)
			}
			return len(r.buf), err
		}
	}
	if w.val, w.has, err = r.read(w.key); err != nil {
		return 0, err
	}
	if !w.has {
		r.noteMiss(w.key)
		return 0, nil
	}
	val := r.buf[len(r.prefix[w.key[0]])+len(w.key)-1:]
	if r.budget.overflowed {
		if r.putEncoded(w, val); len(val) <= maxAheadRow {
			r.readAhead(w.key)
		}
	}
	return len(val), nil
}

const (
	// Reading ahead covers at most aheadBytes and aheadEntries in each direction. It stops at a row of more than
	// maxAheadRow bytes, and after aheadCached consecutive rows that are already cached.
	aheadBytes   = 16 << 10
	aheadEntries = 512
	maxAheadRow  = 1 << 10
	aheadCached  = 16
	// getBytes is about how much an iterator examines in the time of one point read.
	getBytes = 4 << 10
)

// readAhead copies the neighbors of a row to the EncodedCache, while that has free space. A step of an iterator costs a
// small fraction of a point read.
//
// Tombstones, old versions and large rows take time without filling the cache. The partition then skips as many reads
// ahead as that time would have bought point reads.
func (r *rows) readAhead(key string) {
	c := r.budget.encoded
	db, ok := r.db.(*storage.DB)
	// Between a flush and its commit, storage is older than the entries that the flush has made.
	if !ok || r.flushed || !c.hasSpace() {
		return
	}
	if r.aheadDebt > 0 {
		r.aheadDebt -= getBytes
		return
	}
	from, lo, hi := r.stored(nil, key), r.stored(nil, key[:2]), r.stored(nil, above([]byte(key[:2])))
	entry := r.encodedKey(key[:1])
	head, skip := len(entry), len(r.prefix[key[0]])
	for _, backward := range [...]bool{true, false} {
		left, cached, added := aheadBytes, 0, 0
		examined := db.Neighbors(from, lo, hi, backward, aheadEntries, func(k, v []byte) bool {
			if len(v) > maxAheadRow {
				return false
			}
			entry = append(entry[:head], k[skip:]...)
			if cached++; !c.put(entry, v) {
				cached, added = 0, added+len(k)+len(v)
			}
			left -= len(k) + len(v)
			return left > 0 && cached < aheadCached
		})
		r.reads.Ahead += examined
		r.aheadDebt += examined - 2*added
	}
	r.aheadDebt = max(r.aheadDebt, 0)
}

// maxEncodedRow is the size limit for an evicted row to enter the EncodedCache. It is measured on the decoded row.
const maxEncodedRow = 128 << 10

// evict removes a clean row from the cache of decoded rows. If the row has been read (w.wanted), it moves to the
// EncodedCache. Rows that were only written, as in a bulk load, are dropped so that they do not displace useful rows.
func (r *rows) evict(w *row) {
	if r.budget.encoded != nil && w.wanted && w.size <= maxEncodedRow {
		if r.budget.overflowed = true; !w.encoded {
			b := r.buf[:0]
			if w.has {
				b = value.Encode(b, w.val)
			}
			if r.putEncoded(w, b); cap(b) <= largestBuffer {
				r.buf = b
			}
		}
	}
	r.forget(w)
}

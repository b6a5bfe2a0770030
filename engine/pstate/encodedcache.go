package pstate

import (
	"encoding/binary"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// EncodedCache is a second-level cache of committed rows, shared by all threads. The first level is each partition's
// own cache of decoded rows. Rows that are evicted from the first level move here. Memory is allocated on demand, and
// contains no pointers for the garbage collector to scan.
//
// A write updates only the first level, so the copy here can be stale. That is harmless while the first level still has
// the row. When a partition evicts the row, it must replace or remove the stale copy.
type EncodedCache struct {
	shards     [cacheShards]cacheShard
	namespaces atomic.Uint64
}

// cacheShard stores cache entries in a ring buffer, and finds them through a hash table. The ring buffer is divided
// into chunks, and an entry never spans two chunks.
//
// An entry's layout is: key length (2 bytes), value length (2 bytes), key, value.
type cacheShard struct {
	mu        sync.Mutex
	chunks    [][]byte
	chunkSize uint64
	// end is the byte position of the next entry. It keeps increasing when the ring buffer wraps around.
	end uint64
	// index is a hash table that locates the entries. Each bucket has cacheWays slots. A slot holds an entry's position
	// in the low positionBits bits, and part of the key's hash in the remaining bits. An empty slot is 0.
	index [][cacheWays]uint64
}

const (
	cacheShards  = 8
	cacheWays    = 8
	entryHeader  = 4
	positionBits = 48
	positionMask = 1<<positionBits - 1
)

// NewEncodedCache returns a cache of about the given size.
func NewEncodedCache(bytes int) *EncodedCache {
	c := &EncodedCache{}
	ring := bytes / cacheShards / 10 * 9 // leave a tenth for the index
	chunk := min(max(ring/4, 64), 64<<10)
	for i := range c.shards {
		c.shards[i].chunks, c.shards[i].chunkSize = make([][]byte, max(ring/chunk, 2)), uint64(chunk)
	}
	return c
}

func (s *cacheShard) capacity() uint64 { return s.chunkSize * uint64(len(s.chunks)) }

func (s *cacheShard) chunk(position uint64) *[]byte {
	return &s.chunks[position/s.chunkSize%uint64(len(s.chunks))]
}

// lock locks the shard that holds a key. It returns the shard and the key's hash.
func (c *EncodedCache) lock(key []byte) (*cacheShard, uint64) {
	h := xxhash.Sum64(key)
	s := &c.shards[h%cacheShards]
	s.mu.Lock()
	if s.index == nil || s.end > positionMask/2 {
		s.index, s.end = make([][cacheWays]uint64, s.capacity()/9/(8*cacheWays)+1), 0
	}
	return s, h | 1<<63
}

// find returns a key's index slot and value. A key can only be in one of a few slots, chosen by its hash h. If the key
// is missing, find returns the slot to store it in: an empty one, or else the oldest.
func (s *cacheShard) find(key []byte, h uint64) (slot *uint64, val []byte, ok bool) {
	set := &s.index[h/cacheShards%uint64(len(s.index))]
	slot = &set[0]
	for i, e := range set {
		position := e & positionMask
		if (e^h)>>positionBits == 0 && s.end-position <= s.capacity() {
			b := (*s.chunk(position))[position%s.chunkSize:]
			k, v := int(binary.LittleEndian.Uint16(b)), int(binary.LittleEndian.Uint16(b[2:]))
			if b = b[entryHeader:]; string(b[:k]) == string(key) {
				return &set[i], b[k : k+v], true
			}
		}
		if e == 0 || position < *slot&positionMask {
			slot = &set[i]
		}
	}
	return slot, nil, false
}

// get appends the cached value of key to buf.
//
// isRecent reports whether the entry is in the newer half of the cache. The oldest entries are overwritten first, so a
// caller that wants to keep an older entry should store it again with put.
func (c *EncodedCache) get(buf, key []byte) (_ []byte, ok, isRecent bool) {
	s, h := c.lock(key)
	defer s.mu.Unlock()
	slot, val, ok := s.find(key, h)
	return append(buf, val...), ok, ok && s.end-*slot&positionMask < s.capacity()/2
}

// put sets the value of a key. If the entry is too large, it removes the key instead.
func (c *EncodedCache) put(key, val []byte) {
	size := uint64(entryHeader + len(key) + len(val))
	if size > c.shards[0].chunkSize {
		c.remove(key)
		return
	}
	s, h := c.lock(key)
	defer s.mu.Unlock()
	slot, _, _ := s.find(key, h)
	if free := s.chunkSize - s.end%s.chunkSize; size > free {
		s.end += free
	}
	chunk := s.chunk(s.end)
	if *chunk == nil {
		*chunk = make([]byte, s.chunkSize)
	}
	b := (*chunk)[s.end%s.chunkSize:]
	binary.LittleEndian.PutUint16(b, uint16(len(key)))
	binary.LittleEndian.PutUint16(b[2:], uint16(len(val)))
	copy(b[entryHeader+copy(b[entryHeader:], key):], val)
	*slot = h&^positionMask | s.end
	s.end += size
}

func (c *EncodedCache) remove(key []byte) {
	s, h := c.lock(key)
	defer s.mu.Unlock()
	if slot, _, ok := s.find(key, h); ok {
		*slot = 0
	}
}

// encodedKey converts a row's key to the key that the EncodedCache uses for that row. The result is stored in r.buf, so
// the next call overwrites it.
func (r *rows) encodedKey(key string) []byte {
	r.buf = append(binary.AppendUvarint(r.buf[:0], r.namespace), key...)
	return r.buf
}

// loadEncoded fills in the row w from the EncodedCache, and reports whether the cache had an entry for it. An empty
// entry means that the row is known not to exist. In that case, ok is true and w.has is false.
func (r *rows) loadEncoded(w *row) (ok bool, err error) {
	if r.namespace == 0 {
		return false, nil
	}
	key := r.encodedKey(w.key)
	r.buf, ok, w.encoded = r.budget.encoded.get(key, key)
	if w.has = len(r.buf) > len(key); w.has {
		w.val, err = value.Decode(r.buf[len(key):])
	}
	return ok, err
}

// maxEncodedRow is the size limit for a row to enter the EncodedCache. It is measured on the decoded row, in bytes.
const maxEncodedRow = 128 << 10

// evict removes a clean row from the cache of decoded rows. If the row has been read (w.wanted), it moves to the
// EncodedCache. Rows that were only written, as in a bulk load, are dropped so that they do not displace useful rows.
func (r *rows) evict(w *row) {
	c := r.budget.encoded
	if c != nil && !w.encoded && w.wanted && w.size <= maxEncodedRow {
		if r.namespace == 0 {
			r.namespace = c.namespaces.Add(1)
		}
		b := r.encodedKey(w.key)
		n := len(b)
		if w.has {
			b = value.Encode(b, w.val)
		}
		c.put(b[:n], b[n:])
		if w.encoded = true; cap(b) <= largestBuffer {
			r.buf = b
		}
	}
	r.forget(w)
}

func (r *rows) removeEncoded(key string) {
	if r.namespace != 0 {
		r.budget.encoded.remove(r.encodedKey(key))
	}
}

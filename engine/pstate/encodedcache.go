package pstate

import (
	"encoding/binary"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
)

// EncodedCache is a second-level cache of rows, shared by all threads. The first level is each partition's own cache of
// decoded rows; encodedrows.go keeps the two consistent.
//
// The entries are outside the Go heap, where they would count twice because the heap doubles between collections. Their
// memory is mapped on demand. Values are copied in and out under a lock, so it can be released at any time.
type EncodedCache struct {
	shards     *[cacheShards]cacheShard
	namespaces atomic.Uint64
	chunkSize  int
	buckets    int // in each shard's index
	allocate   func(n int) ([]byte, error)

	// A shard has at most min(maxChunks, limit) chunks. maxChunks is lowered if an allocation fails.
	maxChunks, limit atomic.Int64
	chunks           atomic.Int64 // mapped by all shards
}

// cacheShard stores cache entries in a queue of chunks, and finds them through a hash table. When the shard is full, it
// reuses its oldest chunk.
//
// An entry's layout is: key length (2 bytes), value length (2 bytes), key, value. It never spans two chunks.
type cacheShard struct {
	mu     sync.Mutex
	chunks [][]byte // oldest first
	// start is the position of the oldest chunk, and end that of the next entry. A position is the sequence number of a
	// chunk times maxChunkSize, plus an offset.
	start, end uint64
	// index is a hash table that locates the entries. Each bucket has cacheWays slots. A slot holds an entry's position
	// in the low positionBits bits, and part of the key's hash in the remaining bits. An empty slot is 0.
	//
	// It stays in the Go heap, which would otherwise be so small that it is collected many times a second.
	index [][cacheWays]uint64
}

const (
	cacheShards  = 8
	cacheWays    = 8
	entryHeader  = 4
	maxEntrySize = 64 << 10
	maxChunkSize = 256 << 10
	positionBits = 48
	positionMask = 1<<positionBits - 1
)

// NewEncodedCache returns a cache of about the given size. A tenth of it is the index.
func NewEncodedCache(bytes int) *EncodedCache {
	tenth := bytes / cacheShards / 10
	c := &EncodedCache{
		shards: new([cacheShards]cacheShard), allocate: mapMemory,
		chunkSize: min(max(9*tenth/4, 64), maxChunkSize), buckets: tenth/(8*cacheWays) + 1,
	}
	c.maxChunks.Store(int64(max(9*tenth/c.chunkSize, 2)))
	c.limit.Store(c.maxChunks.Load())
	runtime.AddCleanup(c, func(shards *[cacheShards]cacheShard) { // for a cluster that is never closed
		for i := range shards {
			shards[i].mu.Lock()
			shards[i].trim(0)
			shards[i].mu.Unlock()
		}
	}, c.shards)
	return c
}

// Mapped returns the number of bytes that the cache holds outside the Go heap.
func (c *EncodedCache) Mapped() int { return int(c.chunks.Load()) * c.chunkSize }

// SetLimit limits Mapped, and evicts the oldest entries if necessary. The cache never exceeds its original size.
func (c *EncodedCache) SetLimit(bytes int) {
	c.limit.Store(int64(max(bytes, 0) / cacheShards / c.chunkSize))
	c.trim(c.capacity())
}

// Release empties the cache and frees its memory. The cache remains usable.
func (c *EncodedCache) Release() { c.trim(0) }

func (c *EncodedCache) trim(keep int) {
	for i := range c.shards {
		s := &c.shards[i]
		s.mu.Lock()
		c.chunks.Add(-s.trim(keep))
		s.mu.Unlock()
	}
}

// trim unmaps all but the newest keep chunks, and returns how many it unmapped.
func (s *cacheShard) trim(keep int) (unmapped int64) {
	for ; len(s.chunks) > keep; unmapped++ {
		unmapMemory(s.takeOldest())
	}
	if keep == 0 {
		s.chunks, s.index, s.start, s.end = nil, nil, 0, 0
	}
	return unmapped
}

func (s *cacheShard) takeOldest() []byte {
	chunk := s.chunks[0]
	s.chunks[0] = nil // the Go heap may later reuse the address
	s.chunks, s.start = s.chunks[1:], s.start+maxChunkSize
	return chunk
}

// capacity returns the number of chunks that a shard may have.
func (c *EncodedCache) capacity() int { return int(min(c.maxChunks.Load(), c.limit.Load())) }

// hasSpace reports whether less than 3/4 of the cache is in use.
func (c *EncodedCache) hasSpace() bool { return int(c.chunks.Load()) < c.capacity()*cacheShards*3/4 }

// isRecent reports whether an entry is not among the next to be evicted, which are the oldest eighth of a full shard.
func (c *EncodedCache) isRecent(s *cacheShard, slot uint64) bool {
	return s.end-slot&positionMask < uint64(c.capacity())*(maxChunkSize/8*7)
}

// addChunk starts a new chunk, and reports whether it could.
func (c *EncodedCache) addChunk(s *cacheShard) bool {
	capacity := c.capacity()
	if s.end > positionMask/2 {
		capacity = 0 // restart the positions
	}
	var chunk []byte
	switch c.chunks.Add(-s.trim(capacity)); capacity {
	case 0:
		return false
	case len(s.chunks):
		chunk = s.takeOldest()
	default:
		var err error
		if chunk, err = c.allocate(c.chunkSize); err != nil {
			c.maxChunks.Store(int64(len(s.chunks) / 2)) // the rest of the process needs memory too
			return false
		}
		c.chunks.Add(1)
	}
	if s.index == nil {
		s.index = make([][cacheWays]uint64, c.buckets)
	}
	s.end = s.start + uint64(len(s.chunks))*maxChunkSize
	s.chunks = append(s.chunks, chunk)
	return true
}

// at returns the bytes from a position to the end of its chunk.
func (s *cacheShard) at(position uint64) []byte {
	if i := (position - s.start) / maxChunkSize; i < uint64(len(s.chunks)) {
		return s.chunks[i][position%maxChunkSize:]
	}
	return nil
}

// lock locks the shard that holds a key. It returns the shard and the key's hash.
func (c *EncodedCache) lock(key []byte) (*cacheShard, uint64) {
	h := xxhash.Sum64(key)
	s := &c.shards[h%cacheShards]
	s.mu.Lock()
	return s, h | 1<<63
}

// find returns a key's index slot and value. A key can only be in one of a few slots, chosen by its hash h. If the key
// is missing, find returns the slot to store it in: an empty one, or else the oldest. An empty shard has no slots.
func (s *cacheShard) find(key []byte, h uint64) (slot *uint64, val []byte, ok bool) {
	if s.index == nil {
		return nil, nil, false
	}
	set := &s.index[h/cacheShards%uint64(len(s.index))]
	slot = &set[0]
	for i, e := range set {
		position := e & positionMask
		if (e^h)>>positionBits == 0 && position >= s.start {
			b := s.at(position)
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

// get appends the cached value of key to buf. A caller that wants to keep an entry that is not recent should store it
// again.
func (c *EncodedCache) get(buf, key []byte) (_ []byte, ok, isRecent bool) {
	s, h := c.lock(key)
	defer s.mu.Unlock()
	slot, val, ok := s.find(key, h)
	return append(buf, val...), ok, ok && c.isRecent(s, *slot)
}

// put sets the value of a key. If the entry does not fit, it removes the key instead. It reports whether the key was
// already cached.
func (c *EncodedCache) put(key, val []byte) (existed bool) {
	s, h := c.lock(key)
	existed, noChunk := c.putLocked(s, h, key, val)
	s.mu.Unlock()
	if noChunk { // the capacity may have been lowered, for the other shards too
		c.trim(c.capacity())
	}
	return existed
}

func (c *EncodedCache) putLocked(s *cacheShard, h uint64, key, val []byte) (existed, noChunk bool) {
	slot, old, existed := s.find(key, h)
	if existed && len(old) == len(val) && c.isRecent(s, *slot) {
		copy(old, val)
		return true, false
	}
	if existed {
		*slot = 0
	}
	size := entryHeader + len(key) + len(val)
	if size > min(c.chunkSize, maxEntrySize) {
		return existed, false
	}
	if len(s.at(s.end)) < size {
		if !c.addChunk(s) {
			return existed, true
		}
		slot, _, _ = s.find(key, h)
	}
	b := s.at(s.end)
	binary.LittleEndian.PutUint16(b, uint16(len(key)))
	binary.LittleEndian.PutUint16(b[2:], uint16(len(val)))
	copy(b[entryHeader+copy(b[entryHeader:], key):], val)
	*slot = h&^positionMask | s.end
	s.end += uint64(size)
	return existed, false
}

func (c *EncodedCache) remove(key []byte) {
	s, h := c.lock(key)
	defer s.mu.Unlock()
	if slot, _, ok := s.find(key, h); ok {
		*slot = 0
	}
}

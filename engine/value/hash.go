package value

import "github.com/cespare/xxhash/v2"

// Hash returns the partitioning hash of v, which is the xxhash of v's key encoding. The hash depends only on the value,
// so equal values have equal hashes. Changing the hash function would change the storage format.
func Hash(v any) uint64 {
	var buf [128]byte
	return xxhash.Sum64(appendKey(buf[:0], v, false))
}

// TaskOf returns the partition that v hashes to, in the range [0, n).
func TaskOf(v any, n int) int { return int(Hash(v) % uint64(n)) }

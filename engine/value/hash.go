package value

import "github.com/cespare/xxhash/v2"

// Hash is the hash of v that partitioning uses: xxhash of its ordered encoding. Equal values
// hash equally; it depends on nothing else and changes only with the storage format.
func Hash(v any) uint64 {
	var buf [128]byte
	return xxhash.Sum64(appendKey(buf[:0], v, false))
}

// TaskOf returns the partition of n that v belongs to.
func TaskOf(v any, n int) int { return int(Hash(v) % uint64(n)) }

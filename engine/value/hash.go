package value

import "github.com/cespare/xxhash/v2"

// Hash returns the hash that decides which partition v belongs to: the xxhash of v encoded as a key. Equal values
// always have equal hashes. Stored data is partitioned by this hash, so the function is part of the storage format.
func Hash(v any) uint64 {
	var buf [128]byte
	return xxhash.Sum64(append(AppendKey(buf[:0], v), HashSalt...))
}

// HashSalt turns Hash into another function, to find the results that depend on it. Only a process that keeps no data
// on disk may set it, and only while no cluster is running.
var HashSalt string

// TaskOf returns the partition that v hashes to, in the range [0, n).
func TaskOf(v any, n int) int { return int(Hash(v) % uint64(n)) }

// Package pstate keeps partitioned states: indexes of any shape, read and written by paths.
//
// A Schema says what shape. A Partition is one task's part of a PState: rows in storage, one
// for each element of the top and of each subindexed structure, so that nothing reads a whole
// structure to touch one element. In front of storage lies a cache of decoded rows, in which
// the writes of the running streaming batch wait: the owning topology sees them (Pending),
// everyone else sees what was committed last (Committed), until Flush hands them to a storage
// batch or Abort drops them.
//
// # Row caches
//
// A partition looks for a row in its decoded rows, then in the process's cache of encoded rows, and then in Pebble.
// Scans read Pebble directly. An insert after the last element of a collection reads nothing (insert.go).
//
// Once many reads of one structure of the schema have found nothing, a Bloom filter of its keys answers most such reads
// (keyfilter.go). A thread's filters may take as much memory as its shared decoded rows. A filter that has too many
// keys for that is dropped.
//
// A thread keeps the rows of its current batch and the last row that it has read, however large they are. Other large
// rows that were read recently can double its share of decoded rows. Rows of 1 MB also enlarge Pebble's buffers for
// flushes and compactions, which the budget does not count.
//
// The second cache (encodedcache.go) costs nothing while the data fits in the first. Once a thread has to evict a row
// that it has read, three things change (encodedrows.go):
//
//   - A row's stored bytes are cached when it is read or written, so evicting it needs no encoding.
//   - Each partition keeps only about 256 small rows decoded. A sample of the loaded rows shows when the rows in use
//     would fit again.
//   - Until the cache is 3/4 full, a read from Pebble also caches up to 16 kB on each side of the row. It stops after
//     512 entries, including tombstones, and at a row of more than 1 kB.
//
// The cache maps its memory in chunks of 256 kB. If the system refuses a chunk, the cache continues at half of its
// current size. Closing a cluster, and updating or destroying any of its modules, empties the cache and releases the
// memory.
package pstate

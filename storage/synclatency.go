package storage

import "runtime"

// Every acknowledged write waits for a sync of the write-ahead log. The code in this file keeps those syncs short.

const (
	// smallSyncBytes is the size of the largest sync that padWithZeros tries to speed up. Small syncs benefit because
	// most of their time goes to file system metadata.
	smallSyncBytes = 64 << 10
	// tableSyncBytes is how many bytes are written to a table file between two syncs. Syncing a whole table at once
	// would block the disk for several milliseconds, and delay the syncs of the write-ahead log.
	tableSyncBytes = 128 << 10
)

var zeros [256 << 10]byte

// reserve preallocates disk space for a log, so that a sync need not find free blocks. Each allocation doubles the
// log's space, but adds at most 4 MB.
func (f *file) reserve() {
	for f.size > f.reserved {
		n := min(max(f.reserved, 128<<10), 4<<20)
		// On failure, pretend that plenty of space is reserved, so that there are no further attempts. The next write
		// will report the error.
		if f.File.Preallocate(f.reserved, n) != nil {
			n = 1 << 40
		}
		f.reserved += n
	}
}

// padWithZeros extends the log with zeros, so that later writes need not grow the file. This makes small syncs about
// twice as fast, because ext4 and XFS can skip their journal commit.
//
// The zeros are harmless: Pebble treats them as the end of the log.
func (f *file) padWithZeros() {
	if runtime.GOOS != "linux" || f.d.simulated || f.size < f.diskLength || f.size-f.syncedSize > smallSyncBytes {
		return
	}
	n := min(max(f.size, 32<<10), int64(len(zeros)))
	f.diskLength = f.size + n
	_, _ = f.File.WriteAt(zeros[:n], f.size) // if the disk is full, the next write reports it
}

// paceTable syncs a table file in small steps while it is being written. One large sync at the end would block the disk
// and delay the write-ahead log.
func (f *file) paceTable() {
	if f.size-f.syncedSize >= tableSyncBytes && !f.d.simulated {
		_ = f.SyncData() // on failure, SyncData stops the DB
	}
}

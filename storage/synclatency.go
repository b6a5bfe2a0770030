package storage

import "runtime"

// Every acknowledged write waits for a sync of the write-ahead log. The code in this file keeps those syncs short.

const (
	// smallSyncBytes is the largest amount of unsynced data for which padWithZeros tries to speed up the sync. A sync
	// of so little data spends most of its time on file system metadata.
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
		if f.File.Preallocate(f.reserved, n) != nil { // stop preallocating; the next write reports the error
			n = 1 << 40
		}
		f.reserved += n
	}
}

// padWithZeros speeds up small syncs by writing zeros past the end of a log. Later writes then neither grow the file
// nor allocate blocks, so ext4 and XFS can sync without committing the file system's journal. Such a sync is about
// twice as fast. Pebble treats the zeros as the end of the log.
func (f *file) padWithZeros() {
	if runtime.GOOS != "linux" || f.d.simulated || f.size < f.diskLength || f.size-f.syncedSize > smallSyncBytes {
		return
	}
	n := min(max(f.size, 32<<10), int64(len(zeros)))
	f.diskLength = f.size + n
	_, _ = f.File.WriteAt(zeros[:n], f.size) // if the disk is full, the next write reports it
}

// paceTable syncs a table file whenever tableSyncBytes have been written since the last sync.
func (f *file) paceTable() {
	if f.size-f.syncedSize >= tableSyncBytes && !f.d.simulated {
		_ = f.SyncData() // on failure, SyncData stops the DB
	}
}

package storage

import (
	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"
)

// evict removes a file from the page cache, so that the next read uses the disk. Pages that have not been written to
// the disk stay cached.
func evict(files vfs.FS, name string) {
	f, err := files.Open(name)
	if err != nil {
		return // the next read reports the error
	}
	defer f.Close()
	if fd := f.Fd(); fd != vfs.InvalidFd {
		_ = unix.Fadvise(int(fd), 0, 0, unix.FADV_DONTNEED) // a file system need not support it
	}
}

package node

import (
	"os"
	"syscall"
)

// syncData syncs a file's data. It skips the timestamps, because syncing them would force a commit of the file system's
// journal.
func syncData(f *os.File) error { return syscall.Fdatasync(int(f.Fd())) }

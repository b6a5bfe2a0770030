package storage

import (
	"errors"
	"runtime"
	"syscall"

	_ "github.com/ramaworkshop/ramaworkshop/internal/goversion" // explains why Pebble fails to compile with a newer Go
)

// lockedByOtherProcess reports whether Pebble failed to lock a directory because another process holds the lock.
func lockedByOtherProcess(err error) bool {
	if runtime.GOOS == "windows" {
		const sharingViolation = syscall.Errno(32)
		return errors.Is(err, sharingViolation)
	}
	return errors.Is(err, syscall.EAGAIN)
}

package storage

import (
	"syscall"

	_ "github.com/ramaworkshop/ramaworkshop/internal/goversion" // explains why Pebble fails to compile with a newer Go
	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
)

// lockedByOtherProcess reports whether Pebble failed to lock a directory because another process holds the lock.
func lockedByOtherProcess(err error) bool { return oserr.Is(err, syscall.EAGAIN) }

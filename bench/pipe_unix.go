//go:build unix

package bench

import (
	"os"
	"syscall"
)

// setBlocking puts one end of a pipe into blocking mode. Child processes that are not written in Go expect blocking
// pipes.
func setBlocking(end *os.File) error { return syscall.SetNonblock(int(end.Fd()), false) }

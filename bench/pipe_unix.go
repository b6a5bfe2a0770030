//go:build unix

package bench

import (
	"os"
	"syscall"
)

// waits() puts one end of a pipe into blocking mode, because child processes that are not written in Go expect blocking
// I/O.
func waits(end *os.File) error { return syscall.SetNonblock(int(end.Fd()), false) }

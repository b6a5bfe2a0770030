//go:build unix

package bench

import (
	"os"
	"syscall"
)

// setBlocking puts one end of a pipe into blocking mode, which non-Go child processes expect.
func setBlocking(end *os.File) error { return syscall.SetNonblock(int(end.Fd()), false) }

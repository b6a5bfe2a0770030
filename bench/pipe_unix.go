//go:build unix

package bench

import (
	"os"
	"syscall"
)

// setBlocking puts one end of a pipe into blocking mode. A child process expects this mode unless it is written in Go.
func setBlocking(end *os.File) error { return syscall.SetNonblock(int(end.Fd()), false) }

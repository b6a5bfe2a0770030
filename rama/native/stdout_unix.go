//go:build unix

package native

import (
	"os"

	"golang.org/x/sys/unix"
)

// takeStdout reserves standard output for the caller, who writes to it through the returned file. Anything else that
// the process prints to standard output goes to standard error from then on.
func takeStdout() (*os.File, error) {
	fd, err := unix.FcntlInt(1, unix.F_DUPFD_CLOEXEC, 3)
	if err != nil {
		return nil, os.NewSyscallError("fcntl", err)
	}
	return os.NewFile(uintptr(fd), "stdout"), os.NewSyscallError("dup2", unix.Dup2(2, 1))
}

// Package oserr recognizes the failures that Windows reports differently from Unix. On Windows, constants such as
// syscall.ENOSPC are values that Go has invented, and no system call returns them.
package oserr

import (
	"errors"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

var windowsCodes = map[syscall.Errno][]syscall.Errno{
	syscall.EADDRINUSE: {10048},        // WSAEADDRINUSE
	syscall.EAGAIN:     {32},           // ERROR_SHARING_VIOLATION, from a lock file
	syscall.EBUSY:      {32},           // ERROR_SHARING_VIOLATION
	syscall.ECONNRESET: {10053, 10054}, // WSAECONNABORTED, WSAECONNRESET
	syscall.ENOLCK:     {1},            // ERROR_INVALID_FUNCTION, from a file system without locks
	syscall.ENOSPC:     {39, 112},      // ERROR_HANDLE_DISK_FULL, ERROR_DISK_FULL
	syscall.EPIPE:      {109, 232},     // ERROR_BROKEN_PIPE, ERROR_NO_DATA
	syscall.EROFS:      {19},           // ERROR_WRITE_PROTECT
}

func anyCode(errno syscall.Errno, matches func(syscall.Errno) bool) bool {
	return matches(errno) || runtime.GOOS == "windows" && slices.ContainsFunc(windowsCodes[errno], matches)
}

// Is is like errors.Is, but also accepts the Windows equivalents of errno.
func Is(err error, errno syscall.Errno) bool {
	return anyCode(errno, func(code syscall.Errno) bool { return errors.Is(err, code) })
}

// InText is like Is, for an error that a library or another process has converted to text.
func InText(text string, errno syscall.Errno) bool {
	return anyCode(errno, func(code syscall.Errno) bool { return strings.Contains(text, code.Error()) })
}

// Signaled reports whether a signal ended a process. On Windows, that is an unhandled Ctrl+C or Ctrl+Break.
func Signaled(p *os.ProcessState) bool {
	const controlCExit = 0xC000013A // STATUS_CONTROL_C_EXIT
	return p.ExitCode() < 0 || uint32(p.ExitCode()) == controlCExit
}

//go:build unix

package main

import (
	"os"

	"golang.org/x/sys/unix"
)

// inForeground reports whether the process can read a terminal without being stopped, unlike a background job.
func inForeground(terminal *os.File) bool {
	owner, err := unix.IoctlGetInt(int(terminal.Fd()), unix.TIOCGPGRP)
	return err == nil && owner == unix.Getpgrp()
}

// hasPendingInput reports whether a line has been typed on a terminal, but not read yet.
func hasPendingInput(terminal *os.File) bool {
	var readable unix.FdSet
	readable.Set(int(terminal.Fd()))
	n, err := unix.Select(int(terminal.Fd())+1, &readable, nil, nil, &unix.Timeval{})
	return err == nil && n > 0
}

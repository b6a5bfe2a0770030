//go:build unix

package tui

import (
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// terminateEditor sends SIGTERM to the editor and, if possible, its children. Reaching the children means signalling
// our whole process group. That is safe only if we lead the group, because otherwise it may include our parent.
func terminateEditor(editor *os.Process) {
	if unix.Getpgrp() != os.Getpid() {
		_ = editor.Signal(syscall.SIGTERM)
		return
	}
	// The SIGTERM below goes to the whole process group. This process ignores the signal, because it is already
	// shutting down.
	signal.Ignore(syscall.SIGTERM)
	_ = unix.Kill(0, syscall.SIGTERM)
}

// hasShell reports whether the workshop was started by a shell with job control, and can therefore be suspended. Such a
// shell gives each job its own process group, so the group ID differs from the session ID.
func hasShell() bool {
	session, err := unix.Getsid(0)
	return err == nil && session != unix.Getpgrp()
}

// suspendGroup sends SIGTSTP to the workshop's process group at a time when no child is being started. A child that
// stops between vfork and exec blocks a thread of its parent. The parent then never stops completely, and the shell
// never takes the terminal back.
func suspendGroup() {
	// On Linux, package os tests for pidfd support once, with a vfork that does not hold ForkLock. FindProcess waits
	// for that test.
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		_ = self.Release()
	}
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	_ = unix.Kill(0, syscall.SIGTSTP)
}

// stop suspends the workshop's process group, and blocks until the group is in the foreground again. It returns false
// if the workshop was told to exit in the meantime.
func (p *suspendExec) stop() bool {
	resumed := make(chan os.Signal, 1)
	signal.Notify(resumed, syscall.SIGCONT)
	defer signal.Stop(resumed)
	suspendGroup()
	select {
	case <-resumed:
	case <-p.ctx.Done():
		return false
	}
	// Wait until the process is in the foreground. This requires polling: if the user runs bg and then fg, only bg
	// sends SIGCONT.
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	for p.ctx.Err() == nil {
		if owner, err := unix.IoctlGetInt(int(fileOf(p.tty, os.Stdin).Fd()), unix.TIOCGPGRP); err != nil ||
			owner == unix.Getpgrp() {
			return true
		}
		select {
		case <-ticker.C:
		case <-p.ctx.Done():
		}
	}
	return false
}

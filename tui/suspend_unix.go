//go:build unix

package tui

import (
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// terminateEditor sends SIGTERM to the editor. If this process leads its process group, the whole group gets the
// signal, so that the editor's children exit too. Otherwise only the editor gets it, because the group may include the
// program that started this process.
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

// stop suspends the workshop's process group, and blocks until the group is in the foreground again. It returns false
// if the workshop was told to exit in the meantime.
func (p *suspendExec) stop() bool {
	resumed := make(chan os.Signal, 1)
	signal.Notify(resumed, syscall.SIGCONT)
	defer signal.Stop(resumed)
	_ = unix.Kill(0, syscall.SIGTSTP)
	select {
	case <-resumed:
	case <-p.ctx.Done():
		return false
	}
	// SIGCONT may have come from the shell's bg command, which leaves the process in the background. A later fg sends
	// no second signal, so poll until the process is in the foreground.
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

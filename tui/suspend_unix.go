//go:build unix

package tui

import (
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// terminateEditor sends SIGTERM to the editor. If the workshop leads its process group, the signal goes to the whole
// group, so that the editor's children exit too. Otherwise only the editor gets the signal, because the group may
// contain the workshop's parent.
func terminateEditor(editor *os.Process) {
	if unix.Getpgrp() != os.Getpid() {
		_ = editor.Signal(syscall.SIGTERM)
		return
	}
	// The SIGTERM below goes to the whole process group, including the workshop itself. Ignore it here, because the
	// workshop is already shutting down.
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
	// Poll until the process is in the foreground, because signals do not show this reliably. SIGCONT also arrives when
	// the shell's bg command resumes the process in the background. A later fg command sends no signal.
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

//go:build unix

package tui

import (
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// askToEnd sends SIGTERM to the editor. If this process leads its process group, as under a shell with job control, it
// signals the whole group to include the editor's children. Otherwise it signals only the editor, because the group may
// contain this process's parent.
func askToEnd(editor *os.Process) {
	if unix.Getpgrp() != os.Getpid() {
		_ = editor.Signal(syscall.SIGTERM)
		return
	}
	// Ignore the signal in this process, which is part of the group but is already exiting.
	signal.Ignore(syscall.SIGTERM)
	_ = unix.Kill(0, syscall.SIGTERM)
}

// hasShell reports whether a shell can resume the program after it is suspended. It returns false if the program is in
// the session leader's process group. No shell created that group, so the kernel does not suspend it.
func hasShell() bool {
	session, err := unix.Getsid(0)
	return err == nil && session != unix.Getpgrp()
}

// stop suspends the process group, and returns when it is in the foreground again. It returns false
// if the program must exit instead.
func (p *pausing) stop() bool {
	goOn := make(chan os.Signal, 1)
	signal.Notify(goOn, syscall.SIGCONT)
	defer signal.Stop(goOn)
	_ = unix.Kill(0, syscall.SIGTSTP)
	select {
	case <-goOn:
	case <-p.ctx.Done():
		return false
	}
	// Poll until the process is in the foreground. Waiting for SIGCONT is not enough, because the shell's bg command
	// also sends it, and a later fg sends no signal.
	look := time.NewTicker(100 * time.Millisecond)
	defer look.Stop()
	for p.ctx.Err() == nil {
		if owner, err := unix.IoctlGetInt(int(fileOf(p.tty, os.Stdin).Fd()), unix.TIOCGPGRP); err != nil ||
			owner == unix.Getpgrp() {
			return true
		}
		select {
		case <-look.C:
		case <-p.ctx.Done():
		}
	}
	return false
}

//go:build unix

package tui

import (
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// askToEnd asks an editor to end, and what it has started. A shell with jobs gives each a process group:
// when this program leads it, all others in it are its own. Otherwise there may be whoever started it.
func askToEnd(editor *os.Process) {
	if unix.Getpgrp() != os.Getpid() {
		_ = editor.Signal(syscall.SIGTERM)
		return
	}
	signal.Ignore(syscall.SIGTERM) // this program is ending already
	_ = unix.Kill(0, syscall.SIGTERM)
}

// hasShell reports whether somebody can let the program go on after a stop. The group of a session's leader
// was made by no shell, and the kernel does not stop it.
func hasShell() bool {
	session, err := unix.Getsid(0)
	return err == nil && session != unix.Getpgrp()
}

// stop stops the process and those that it has started, and comes back when the terminal is its own again; false
// says that it is to end instead.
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
	// The shell's bg lets it go on as well, and its fg then says nothing more.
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

package supervisor

import (
	"os"
	"os/exec"
	"runtime"
	"syscall"
)

// prepare configures cmd so that the kernel kills the child process when the node exits. It also puts the child in its
// own process group, so that Ctrl+C in the node's terminal does not reach the child.
func prepare(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	if cmd.Path != executable {
		return
	}
	// Workers must run the same release as their node. If an upgrade has replaced the executable file, use
	// /proc/self/exe, which still refers to the old one.
	const running = "/proc/self/exe"
	if mine, err := os.Stat(running); err == nil {
		if file, err := os.Stat(executable); err != nil || !os.SameFile(mine, file) {
			cmd.Path = running
		}
	}
}

// executable is the file that this process was started from.
var executable, _ = os.Executable()

// stop kills the process and its children.
func stop(cmd *exec.Cmd) {
	syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
}

// starter starts all child processes from one OS thread. That thread must live as long as the supervisor, because Linux
// kills the children when it exits (Pdeathsig).
type starter struct{ calls chan func() }

func newStarter() starter {
	s := starter{make(chan func())}
	go func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		for call := range s.calls {
			call()
		}
	}()
	return s
}

func (s starter) start(cmd *exec.Cmd) error {
	err := make(chan error)
	s.calls <- func() { err <- cmd.Start() }
	return <-err
}

func (s starter) close() { close(s.calls) }

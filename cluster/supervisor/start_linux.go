package supervisor

import (
	"os"
	"os/exec"
	"runtime"
	"syscall"
)

// prepare lets the kernel end the process with this one. It is in a group of its own: a ctrl+c in the terminal of the
// node is not meant for it.
func prepare(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	if cmd.Path != executable {
		return
	}
	// After an upgrade the file is another release. Workers must stay at the release of their node.
	const running = "/proc/self/exe"
	if mine, err := os.Stat(running); err == nil {
		if file, err := os.Stat(executable); err != nil || !os.SameFile(mine, file) {
			cmd.Path = running
		}
	}
}

// executable is the file that this process was started from.
var executable, _ = os.Executable()

// stop ends the process and those that it has started.
func stop(cmd *exec.Cmd) {
	syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
}

// starter starts all processes from one thread: the kernel ends them when the thread that started them ends, and Go
// ends threads.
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

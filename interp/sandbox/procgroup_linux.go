package sandbox

import (
	"os/exec"
	"syscall"
)

func apart(c *exec.Cmd) {
	// Pdeathsig makes the kernel kill the child when the parent exits, in case the child does not notice the exit
	// itself.
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

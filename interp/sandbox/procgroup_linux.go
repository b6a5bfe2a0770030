package sandbox

import (
	"os/exec"
	"syscall"
)

func apart(c *exec.Cmd) {
	// Pdeathsig makes the kernel kill the child when the parent exits. This is a fallback for a child that does not
	// exit on its own.
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if c.Cancel != nil { // also stop the child's children, such as the go command's compilers
		c.Cancel = func() error {
			_ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL) // Process.Kill reports a failure
			return c.Process.Kill()
		}
	}
}

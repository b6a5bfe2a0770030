//go:build unix && !linux

package sandbox

import (
	"os/exec"
	"syscall"
)

func apart(c *exec.Cmd) {
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if c.Cancel != nil { // also stop the child's children, such as the go command's compilers
		c.Cancel = func() error {
			_ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL) // Process.Kill reports a failure
			return c.Process.Kill()
		}
	}
}

//go:build unix && !linux

package supervisor

import (
	"os/exec"
	"syscall"
)

// prepare makes cmd start in its own process group, so that Ctrl+C in the node's terminal does not interrupt the child
// process.
func prepare(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

// stop kills the process and its children.
func stop(cmd *exec.Cmd) { syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }

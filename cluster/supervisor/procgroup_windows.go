package supervisor

import (
	"os/exec"
	"syscall"
)

// prepare puts the process in its own group, so that Ctrl+C in the node's console does not reach it.
func prepare(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}

// stop kills the process.
func stop(cmd *exec.Cmd) { cmd.Process.Kill() }

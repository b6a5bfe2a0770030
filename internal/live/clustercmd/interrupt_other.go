//go:build !windows

package clustercmd

import (
	"os"
	"os/exec"
)

// killedStatus is the exit code of a process after Process.Kill.
const killedStatus = -1

// interruptOnCancel makes the end of cmd's context interrupt the process.
func interruptOnCancel(cmd *exec.Cmd) {
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
}

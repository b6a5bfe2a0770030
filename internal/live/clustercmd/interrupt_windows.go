package clustercmd

import (
	"os/exec"

	"golang.org/x/sys/windows"
)

// killedStatus is the exit code of a process after Process.Kill.
const killedStatus = 1

// interruptOnCancel makes the end of cmd's context interrupt the process. Windows cannot send os.Interrupt, but it can
// send Ctrl+Break to a process group, and a Go program receives that as os.Interrupt.
func interruptOnCancel(cmd *exec.Cmd) {
	cmd.SysProcAttr = &windows.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
	cmd.Cancel = func() error {
		return windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, uint32(cmd.Process.Pid))
	}
}

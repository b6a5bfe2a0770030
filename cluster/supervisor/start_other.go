//go:build !linux

package supervisor

import "os/exec"

// starter starts worker processes. On this platform, the kernel does not kill them when the node dies. They exit by
// themselves when their standard input closes.
type starter struct{}

func newStarter() starter { return starter{} }

func (starter) start(cmd *exec.Cmd) error { return cmd.Start() }

func (starter) close() {}

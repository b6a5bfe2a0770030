//go:build !linux

package supervisor

import "os/exec"

// starter starts processes. Only Linux can end them with the node; elsewhere they exit when their standard input ends.
type starter struct{}

func newStarter() starter { return starter{} }

func (starter) start(cmd *exec.Cmd) error { return cmd.Start() }

func (starter) close() {}

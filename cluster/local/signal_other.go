//go:build !unix

package local

import (
	"errors"
	"os/exec"
	"runtime"
	"syscall"
)

const (
	terminate = syscall.SIGTERM
	kill      = syscall.SIGKILL
	pause     = syscall.Signal(-1)
	resume    = syscall.Signal(-2)
)

// checkPlatform returns an error because this platform does not support local clusters.
func checkPlatform() error {
	return errors.New(`"ramaworkshop cluster" is not supported on ` + runtime.GOOS + ", which cannot pause and resume " +
		`processes. Use WSL, or start each node with "ramaworkshop serve" in its own terminal`)
}

func processes() (table, error) { return nil, checkPlatform() }

func signal([]int, syscall.Signal) error { return checkPlatform() }

func detach(*exec.Cmd) {}

func checkUnused(string) error { return checkPlatform() }

func checkOwner(string) error { return checkPlatform() }

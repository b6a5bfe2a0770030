//go:build !linux

package bench

import (
	"os"
	"syscall"
)

// childAttr is for Linux; elsewhere a child runs as this user, and stop ends it.
func childAttr(string, string, syscall.Signal) (*syscall.SysProcAttr, error) {
	return &syscall.SysProcAttr{}, nil
}

// peakMemoryOf is measured only on Linux.
func peakMemoryOf(*os.ProcessState) float64 { return 0 }

func forgetPeakMemory() {}

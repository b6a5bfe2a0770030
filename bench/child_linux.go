package bench

import (
	"os"
	"os/user"
	"runtime/debug"
	"strconv"
	"syscall"
)

// childAttr makes a child get a signal when this process dies. With a name it is for a program that
// does not run as root: root runs it as that user, and gives it the folder.
func childAttr(dir, name string, sig syscall.Signal) (*syscall.SysProcAttr, error) {
	attr := &syscall.SysProcAttr{Pdeathsig: sig}
	if name == "" || os.Getuid() != 0 {
		return attr, nil
	}
	u, err := user.Lookup(name)
	if err != nil {
		return nil, err
	}
	uid, err := strconv.Atoi(u.Uid)
	if err != nil {
		return nil, err
	}
	gid, err := strconv.Atoi(u.Gid)
	if err != nil {
		return nil, err
	}
	attr.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	return attr, os.Chown(dir, uid, gid)
}

// peakMemoryOf returns the highest resident memory of an exited process or any of its children, in MB.
func peakMemoryOf(s *os.ProcessState) float64 {
	return float64(s.SysUsage().(*syscall.Rusage).Maxrss) / 1024
}

// forgetPeakMemory keeps earlier benchmarks out of peakMemoryOf. A child shares this process's memory until it executes
// its program, and Linux counts the peak of that memory as the child's.
func forgetPeakMemory() {
	debug.FreeOSMemory()
	_ = os.WriteFile("/proc/self/clear_refs", []byte("5"), 0) // see proc(5); without it, the figure is only too high
}

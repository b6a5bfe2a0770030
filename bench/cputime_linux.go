package bench

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// cpuTime returns the user and system time of all threads of a process. It reads the process's CPU clock. The 10 ms
// resolution of /proc/PID/stat would be too coarse to measure an idle worker.
func cpuTime(pid int) (time.Duration, error) {
	clock := int32(^pid<<3 | 2) // the ID of the process's CPU clock; see clock_getcpuclockid(3)
	var t unix.Timespec
	if err := unix.ClockGettime(clock, &t); err != nil {
		return 0, fmt.Errorf("read the CPU clock of process %d: %w", pid, err)
	}
	return time.Duration(t.Nano()), nil
}

// machineCPU returns the CPU time that all processes and the kernel have used since boot, or 0 if it is unknown.
func machineCPU() time.Duration {
	stat, _ := os.ReadFile("/proc/stat") // on failure, stat is empty and machineCPU returns 0
	var user, nice, system, idle, wait, irq, softIRQ time.Duration
	_, _ = fmt.Sscanf(string(stat), "cpu %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &wait, &irq, &softIRQ)
	return (user + nice + system + irq + softIRQ) * 10 * time.Millisecond
}

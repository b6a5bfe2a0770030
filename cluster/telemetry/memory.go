package telemetry

import (
	"fmt"
	"os"
	"runtime/metrics"
)

// Usage is the memory and disk usage of a follower replica, in bytes. Leaders report Worker.Memory and Worker.Disk
// instead.
type Usage struct {
	Module string `json:"-"`
	Node   string `json:"-"`
	// Memory is the follower's resident memory, or 0 if the follower has not responded.
	Memory int64 `json:"memory"`
	Disk   int64 `json:"disk"`
}

// OwnUsage returns a Usage with this process's resident memory and the given disk usage.
func OwnUsage(disk int64) Usage { return Usage{Memory: residentMemory(), Disk: disk} }

// residentMemory returns the resident set size of this process in bytes. If /proc is unavailable, it falls back to the
// Go runtime's memory, which excludes the storage engine's cgo allocations.
func residentMemory() int64 {
	if b, err := os.ReadFile("/proc/self/statm"); err == nil {
		var size, resident int64
		if _, err := fmt.Sscan(string(b), &size, &resident); err == nil {
			return resident * int64(os.Getpagesize())
		}
	}
	memory := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(memory)
	return int64(memory[0].Value.Uint64() - memory[1].Value.Uint64())
}

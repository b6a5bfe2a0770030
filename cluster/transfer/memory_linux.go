package transfer

import (
	"fmt"
	"math"
	"os"
	"syscall"
)

const (
	// heapArena is the unit in which Go's heap grows. Up to that many bytes of a memory limit may therefore be
	// unusable.
	heapArena = 64 << 20
	// minMemoryLeft is the smallest nonzero result of MemoryLeft. It ensures that records of ordinary size can be
	// imported even under a tight limit.
	minMemoryLeft = 32 << 20
)

// MemoryLeft returns how many more bytes the resource limits let this process allocate, or 0 if there is no limit. The
// Go runtime cannot recover when it exceeds such a limit.
func MemoryLeft() int64 {
	var size, data, other int64
	// Read the current usage, in pages. If that fails, size and data stay 0.
	statm, _ := os.ReadFile("/proc/self/statm")
	_, _ = fmt.Sscan(string(statm), &size, &other, &other, &other, &other, &data)
	left := int64(math.MaxInt64)
	for resource, pages := range map[int]int64{syscall.RLIMIT_AS: size, syscall.RLIMIT_DATA: data} {
		var limit syscall.Rlimit
		if syscall.Getrlimit(resource, &limit) == nil && limit.Cur < math.MaxInt64 {
			left = min(left, int64(limit.Cur)-pages*int64(os.Getpagesize())-heapArena)
		}
	}
	if left == math.MaxInt64 {
		return 0
	}
	return max(left, minMemoryLeft)
}

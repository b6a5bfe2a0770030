package transfer

import (
	"fmt"
	"math"
	"os"
	"syscall"
)

const (
	// heapArena is the step size by which Go's heap grows. Up to this many bytes of a memory limit may therefore be
	// unusable.
	heapArena = 64 << 20
	// However tight the memory limit is, MemoryLeft reports at least minMemoryLeft bytes, so that records of ordinary
	// size can still be imported.
	minMemoryLeft = 32 << 20
)

// MemoryLeft returns how many more bytes this process can allocate before it hits a resource limit (ulimit), which
// would crash it. It returns 0 if there is no limit.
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

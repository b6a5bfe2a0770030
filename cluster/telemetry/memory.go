package telemetry

import (
	"fmt"
	"os"
	"runtime/metrics"
)

// residentMemory returns the resident set size of this process in bytes. Without Linux's /proc it returns the memory
// that the Go runtime holds, which lacks what the storage engine allocates through cgo.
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

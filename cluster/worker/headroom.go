package worker

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// headroom is how much a small heap may grow between two garbage collections. Most of a worker's live heap is its
// module's code, and with Go's default a busy worker would scan that many times per second.
const headroom = 48 << 20

// KeepHeadroom adjusts the garbage collector of this process after each collection, unless GOGC is set. A heap that is
// larger than headroom has Go's default.
func KeepHeadroom() {
	if os.Getenv("GOGC") == "" {
		adjustGC(0)
	}
}

func adjustGC(current int) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	percent := gcPercent(live[0].Value.Uint64())
	if percent != current {
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*int), adjustGC, percent)
}

// gcPercent changes in steps, because each change stops all goroutines.
func gcPercent(live uint64) int { return 100 * int(min(max(headroom/max(live, 1), 1), 4)) }

package sandbox

import (
	"fmt"
	"os"
	"runtime"
	"runtime/metrics"
	"time"
)

// watchMemory ends the process when it holds more memory than it may. Where the operating
// system refuses memory as well, this is usually earlier, and says more.
func watchMemory(limit uint64, every time.Duration) {
	samples := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
	}
	previous, unchanged := uint64(0), 0
	for range time.Tick(every) {
		metrics.Read(samples)
		used := samples[0].Value.Uint64() - samples[1].Value.Uint64()
		if used > limit {
			fmt.Fprintf(os.Stderr, "sandbox: %d MB in use, %d MB allowed\n", used>>20, limit>>20)
			os.Exit(exitMemory)
		}
		if used > previous {
			unchanged = 0
		}
		previous, unchanged = used, unchanged+1
		if unchanged > samplesUntilRest {
			rest()
		}
	}
}

// samplesUntilRest is the number of samples without growth after which watchMemory samples rarely, so that an idle
// prompt uses no CPU.
const samplesUntilRest = 100

// rest waits for the next garbage collection, which starts before the heap reaches the limit. Stacks can grow without
// one, so it waits for a few seconds at most.
func rest() {
	collected := make(chan struct{})
	defer runtime.AddCleanup(new(*byte), func(c chan struct{}) { close(c) }, collected).Stop()
	select {
	case <-collected:
	case <-time.After(3 * time.Second):
	}
}

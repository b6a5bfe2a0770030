package sandbox

import (
	"runtime/debug"
)

// kernelLimit is at how many times the limit the kernel refuses memory. It counts what was given back and
// what is only set aside as well, so it has to leave room for a program that stays below; and the watch,
// which says more, should be first.
const kernelLimit = 2

// garbage is the percentage of GOGC: somebody waits for a job, and most of what it allocates lives as briefly.
const garbage = 400

// limitMemory makes the garbage collector work harder near the limit, and ends the process
// beyond it. The stack of a goroutine may take a part of it.
func limitMemory(mb int) {
	limit := int64(mb) << 20
	debug.SetGCPercent(garbage)
	debug.SetMemoryLimit(limit * 9 / 10)
	debug.SetMaxStack(int(min(256<<20, limit/4)))
	if !raceDetector {
		limitData(limit * kernelLimit)
	}
}

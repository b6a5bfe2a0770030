package sandbox

import (
	"runtime/debug"
)

// hardLimitFactor sets the kernel's memory limit, as a multiple of the sandbox's own limit. The sandbox's limit should
// be hit first, because it gives a better error message. That takes a margin, since the kernel also counts freed and
// reserved memory.
const hardLimitFactor = 2

// gcPercent is the GOGC setting of the child process. It favors speed over memory, because a user is waiting for the
// result.
const gcPercent = 400

// limitMemory limits the process to mb megabytes. The garbage collector runs more often near the limit, and the kernel
// refuses allocations far beyond it. A goroutine's stack may use at most a quarter of the limit.
func limitMemory(mb int) {
	limit := int64(mb) << 20
	debug.SetGCPercent(gcPercent)
	debug.SetMemoryLimit(limit * 9 / 10)
	debug.SetMaxStack(int(min(256<<20, limit/4)))
	if !raceDetector {
		limitData(limit * hardLimitFactor)
	}
}

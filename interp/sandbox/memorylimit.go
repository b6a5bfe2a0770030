package sandbox

import (
	"runtime/debug"
)

// The kernel enforces a hard limit of hardLimitFactor times the program's memory limit.
//
// The margin is needed because the kernel also counts freed and reserved memory. It also lets the sandbox's own memory
// check fire first, which gives a better error message.
const hardLimitFactor = 2

// gcPercent is the GOGC setting of the child process. A high value trades memory for speed. This suits a job that a
// user is waiting for, and the memory is freed when the job ends.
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

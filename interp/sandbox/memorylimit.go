package sandbox

import (
	"runtime/debug"
)

// hardLimitFactor is the ratio of the hard memory limit, which the kernel enforces, to the program's memory limit.
//
// The kernel's limit must be higher, because the kernel also counts freed and reserved memory. The margin also lets the
// sandbox's own memory check fire first, which gives a better error message.
const hardLimitFactor = 2

// gcPercent is the GOGC setting of the child process. It is high to save time, because a user is waiting for the job.
// The extra memory is in use only until the job ends.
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

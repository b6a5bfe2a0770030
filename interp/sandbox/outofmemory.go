package sandbox

import (
	"regexp"
	"strings"
)

// allocationFailure matches the messages that the Go runtime and the thread library print when they cannot get memory
// from the kernel.
var allocationFailure = regexp.MustCompile(`out of memory|cannot allocate memory|pthread_create failed|` +
	`failed to create new OS thread|runtime: (?:mmap|VirtualAlloc|cannot (?:map|allocate|reserve))`)

// memoryFault matches the runtime's messages for an invalid memory access. A failed allocation can cause such an
// access.
var memoryFault = regexp.MustCompile(
	`SIGSEGV|SIGBUS|unexpected signal during runtime execution|unexpected fault address`)

// ranOutOfMemory reports whether the child ran out of memory, given its fatal error message and its whole stderr.
//
// Running out of memory sometimes shows up only as a segmentation fault. We assume that this was the cause if the child
// had used more than half of its memory limit.
func (r *Run) ranOutOfMemory(fatal, stderr string) bool {
	limit := int64(or(r.box.MemoryMB, 512)) << 20
	return r.status() == exitMemory || allocationFailure.MatchString(fatal) ||
		strings.Contains(stderr, "signal: killed") ||
		fatal == "" && allocationFailure.MatchString(stderr) ||
		memoryFault.MatchString(stderr) && peakMemory(r.p.cmd.ProcessState) > limit/2
}

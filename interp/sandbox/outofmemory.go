package sandbox

import (
	"regexp"
	"strings"
)

// allocationFailure matches the messages that the Go runtime and the thread library print when they cannot get memory
// from the kernel.
var allocationFailure = regexp.MustCompile(`out of memory|cannot allocate memory|pthread_create failed|` +
	`failed to create new OS thread|runtime: (?:mmap|VirtualAlloc|cannot (?:map|allocate|reserve))`)

// memoryFault matches the runtime's messages for an invalid memory access, which can follow a
// failed allocation.
var memoryFault = regexp.MustCompile(
	`SIGSEGV|SIGBUS|unexpected signal during runtime execution|unexpected fault address`)

// wantedMemory reports whether the child ran out of memory. The message argument is the fatal error, and text is the
// whole crash output.
//
// A failed allocation can cause a segmentation fault. Such a fault therefore counts as out of memory if the child had
// used more than half of its memory limit.
func (r *Run) wantedMemory(message, text string) bool {
	limit := int64(or(r.box.MemoryMB, 512)) << 20
	return r.status() == exitMemory || allocationFailure.MatchString(message) ||
		strings.Contains(text, "signal: killed") ||
		message == "" && allocationFailure.MatchString(text) ||
		memoryFault.MatchString(text) && peakMemory(r.p.cmd.ProcessState) > limit/2
}

//go:build cgo

package storage

// #include <stdlib.h>
// #ifdef __GLIBC__
// #include <malloc.h>
// static void trim(void) { malloc_trim(0); }
// #else
// static void trim(void) {}
// #endif
import "C"

// OutsideGoHeap reports whether write buffers and block caches are allocated outside the Go heap.
const OutsideGoHeap = true

// trimHeap returns the C allocator's free pages to the system. The block cache shrinks whenever a write buffer needs
// its memory, but glibc keeps the freed blocks resident, in a pool for each thread.
func trimHeap() { C.trim() }

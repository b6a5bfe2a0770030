//go:build !cgo

package storage

// OutsideGoHeap reports whether write buffers and block caches are allocated outside the Go heap.
const OutsideGoHeap = false

func trimHeap() {}

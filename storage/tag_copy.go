//go:build !broken_copy

package storage

// checksCopies is true in normal builds. The build tag broken_copy sets it to false to inject a bug, which the tests
// must catch. With the bug, Copy misses large batches and does not verify its result.
const checksCopies = true

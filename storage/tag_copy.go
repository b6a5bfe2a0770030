//go:build !broken_copy

package storage

// checksCopies is true in normal builds. The build tag broken_copy sets it to false, to prove that the tests catch a
// deliberate bug: a Copy that misses large batches and is not verified.
const checksCopies = true

//go:build !broken_copy

package storage

// checksCopies is true in normal builds. The build tag broken_copy turns it off, to prove that the tests catch a faulty
// Copy: one that misses large batches and does not verify its result.
const checksCopies = true

//go:build !broken_copy

package storage

// The build tag broken_copy plants a bug to prove that the tests catch it: Copy misses large batches and does not
// verify its result. checksCopies is false only with that tag.
const checksCopies = true

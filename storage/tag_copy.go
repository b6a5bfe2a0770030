//go:build !broken_copy

package storage

// checksCopies is false only with the build tag broken_copy, which plants a bug for the tests to catch. The bug makes
// Copy miss large batches and skip verification.
const checksCopies = true

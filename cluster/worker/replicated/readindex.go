//go:build !broken_readindex

package replicated

// confirmsReads is false only with the build tag broken_readindex, which tests that torture detects stale reads.
const confirmsReads = true

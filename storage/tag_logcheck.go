//go:build !broken_logcheck

package storage

// checksLogs is true in normal builds. The build tag broken_logcheck sets it to false, to prove that the tests catch a
// deliberate bug: a store that opens although its logs have lost synced writes.
const checksLogs = true

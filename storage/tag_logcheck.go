//go:build !broken_logcheck

package storage

// checksLogs is true in normal builds. The build tag broken_logcheck sets it to false to inject a bug, which the tests
// must catch. With the bug, Open accepts logs that have lost synced writes.
const checksLogs = true

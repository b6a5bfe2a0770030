//go:build !broken_fence

package worker

// fencesPeers enables fencing, which rejects messages from superseded workers. The build tag broken_fence turns fencing
// off, to verify that the tests then fail.
const fencesPeers = true

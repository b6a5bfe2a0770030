//go:build !broken_fence

package worker

// fencesPeers enables fencing. The build tag broken_fence turns it off, to check that the tests detect missing fencing.
const fencesPeers = true

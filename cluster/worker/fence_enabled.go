//go:build !broken_fence

package worker

// fencesPeers is false only with the build tag broken_fence, which is used to check that the tests detect missing
// fencing.
const fencesPeers = true

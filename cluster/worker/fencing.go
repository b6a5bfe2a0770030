//go:build !broken_fence

package worker

// fencesPeers is false only with the build tag broken_fence, which exists to test the tests.
const fencesPeers = true

//go:build broken_fence

package worker

const fencesPeers = false

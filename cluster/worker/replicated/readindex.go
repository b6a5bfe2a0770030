//go:build !broken_readindex

package replicated

// confirmsReads makes a leader confirm its leadership for reads. The build tag broken_readindex turns this off, to
// check that the torture tests detect stale reads.
const confirmsReads = true

//go:build !broken_readindex

package replicated

// confirmsReads makes a leader confirm that it is still the leader when it serves a read. The build tag
// broken_readindex turns this off, to check that the torture tests detect stale reads.
const confirmsReads = true

package api

// The values of Node.State.
const (
	NodeAlive   = "alive"
	NodeLeaving = "leaving" // shutting down gracefully
	NodeLeft    = "left"    // shut down gracefully
	NodeFailed  = "failed"  // not responding
	NodeMissing = "missing" // a Raft voter that is absent from the gossip member list
)

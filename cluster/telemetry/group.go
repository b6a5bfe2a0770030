package telemetry

// Group is a replicated worker as its leader sees it.
type Group struct {
	Term uint64 `json:"term"`
	// Leader is the ID of the leading replica.
	Leader uint64 `json:"leader"`
	// Last and Commit are indexes in the leader's log.
	Last      uint64     `json:"last_index"`
	Commit    uint64     `json:"commit_index"`
	Followers []Follower `json:"followers"`
}

// Follower is a replica other than the leader.
type Follower struct {
	ID uint64 `json:"id"`
	// Voter is false for a new replica that is still catching up.
	Voter bool `json:"voter"`
	// Lag is the number of committed entries that the follower has not acknowledged.
	Lag uint64 `json:"lag"`
	// Active is set if the follower has responded within the last second, and Current if it also keeps up.
	Active  bool `json:"active"`
	Current bool `json:"current"`
	// Snapshot is set while it is receiving a snapshot.
	Snapshot bool `json:"snapshot,omitempty"`
}

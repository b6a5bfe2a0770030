package meta

import "time"

// Member is a conductor that votes in the Raft group.
type Member struct {
	ID      string `json:"id"`
	Address string `json:"address"`
	// Name is the node's name. It is empty in configurations that earlier releases wrote.
	Name string `json:"name,omitempty"`
}

// Position summarizes a conductor's stored Raft state: its term, the end of its log, and the voters.
type Position struct {
	// Term is the current term. LastTerm and LastIndex identify the last log entry.
	Term      uint64 `json:"term"`
	LastTerm  uint64 `json:"last_term"`
	LastIndex uint64 `json:"last_index"`
	// Voters lists the voters of the latest Raft configuration in the log.
	Voters []Member `json:"voters"`
}

// Behind reports whether p's log is less up to date than o's. As in a Raft election, it compares the terms of the last
// entries, and then their indexes.
func (p Position) Behind(o Position) bool {
	return p.LastTerm < o.LastTerm || p.LastTerm == o.LastTerm && p.LastIndex < o.LastIndex
}

// Progress is the Raft status of a conductor.
type Progress struct {
	// ID is the node's ID, and Voters is the conductor's Raft configuration.
	ID     string   `json:"id,omitempty"`
	Voters []Member `json:"voters,omitempty"`
	// Member is set if the conductor is a voter.
	Member bool `json:"member"`
	Leads  bool `json:"leads"`
	// Members is the number of conductors that vote in the Raft group.
	Members int `json:"members"`
	// Entries is the index of the conductor's last log entry. Applied is the index of the last applied entry. Version
	// is the conductor's State.Version.
	Entries uint64 `json:"entries"`
	Applied uint64 `json:"applied"`
	Version uint64 `json:"version"`
	// StateIndex is the log index of the last command that was applied to the state, or 0 if the index is unknown.
	// Conductors with the same StateIndex must have the same Version.
	StateIndex uint64 `json:"state_index,omitempty"`
	// Silent is the time since the last contact with the leader.
	Silent time.Duration `json:"silent"`
}

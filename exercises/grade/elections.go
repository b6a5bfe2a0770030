package grade

import "github.com/ramaworkshop/ramaworkshop/engine/journal"

// Election is an election that a replica has won in a simulated run. Replicas are numbered from 1.
type Election struct {
	// Event is the ID of the journal entry that records the election win.
	Event                int64
	Module               string
	Worker, Winner, Term int
	// Leaders counts the replicas that believed they were the leader at the moment of the win. For example, it is 2 if
	// the previous leader had not yet stepped down.
	Leaders int
	// Partitioned is set if a network partition isolated the previous leader at the time of the election.
	Partitioned bool
	// Uncommitted is the number of entries that the previous leader had in its log but had not committed.
	Uncommitted int
	// Replicas is the number of the worker's replicas.
	Replicas int
	// Fault is the latest fault before the election, in the syntax of rama.Faults, or "".
	Fault string
	// FaultEvent is the ID of that fault's journal entry, or 0.
	FaultEvent int64
}

// Elections returns the elections so far, in order. Each worker of a replicated module holds an election at its launch.
func (t *T) Elections() []Election {
	var out []Election
	t.entries(journal.Replica, func(e *journal.Entry) {
		if e.Why != journal.ReplicaWins {
			return
		}
		won := Election{Event: e.ID, Module: e.Module, Worker: e.Partition, Winner: e.To, Term: int(e.Subject().Term)}
		t.entries(journal.Fault, func(f *journal.Entry) {
			if f.ID < e.ID {
				won.Fault, won.FaultEvent = f.Text, f.ID
			}
		})
		previous := 0
		for _, o := range out {
			if o.Module == won.Module && o.Worker == won.Worker {
				previous = o.Winner
			}
		}
		for _, r := range e.Replicas {
			if r.Module != won.Module || r.Worker != won.Worker {
				continue
			}
			won.Replicas++
			if r.Role == journal.RoleLeader {
				won.Leaders++
			}
			if r.ID == previous {
				won.Partitioned, won.Uncommitted = r.Partitioned, int(r.Last-r.Commit)
			}
		}
		out = append(out, won)
	})
	return out
}

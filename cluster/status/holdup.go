package status

import "github.com/ramaworkshop/ramaworkshop/engine/task"

// A Holdup is the problem that may keep a PState from reflecting the records of its depots. State is a short label such
// as "topology paused". The zero value means that there is none.
type Holdup struct{ State, Why string }

var holdupStates = map[Kind]string{
	WorkerUnavailable: "topology waiting",
	ThreadBlocked:     "thread blocked",
	MigrationStopped:  "migration stopped",
	RecordsFailing:    "topology failing",
	MicrobatchFailing: "topology blocked",
	TopologyWaiting:   "topology waiting",
	TopologyPaused:    "topology paused",
	StatusUnknown:     "topology status unknown",
}

// Holdups selects, for each PState, the first of a module's problems that affects it.
func Holdups(p *task.Program, problems []Problem) map[string]Holdup {
	all := map[string]Holdup{}
	for _, s := range p.PStates {
		for _, problem := range problems {
			if s.Mirror == nil && (problem.Object == s.Name || problem.Affects(p, s.Owner)) {
				all[s.Name] = Holdup{holdupStates[problem.Kind], problem.Brief()}
				break
			}
		}
	}
	return all
}

// Affects reports whether the problem stops a topology, which is given by its index in the program.
func (p Problem) Affects(program *task.Program, topology int) bool {
	isMicrobatch := topology >= len(program.Streams) && topology < len(program.Streams)+len(program.Microbatches)
	switch p.Kind {
	case ThreadBlocked:
		return true
	case WorkerUnavailable: // a microbatch needs every task, but other topologies continue on the remaining ones
		return isMicrobatch
	case StatusUnknown:
		return isMicrobatch || p.Nodes == nil // without nodes, no worker has answered
	}
	return p.Topology == program.Topology(topology).Name
}

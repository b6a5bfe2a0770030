package sched

import (
	"slices"
)

// A Fault is a failure to inject into a simulation. If N is positive, the fault occurs once, at the Nth hop or write.
// If N is 0, the Plan's seed decides where and how often the fault occurs.
type Fault struct {
	Kind FaultKind
	// Task is the task whose write triggers the fault, or AnyTask.
	Task int
	// N says when the fault occurs: at the task's Nth write or at the Nth hop, depending on Kind. Counting starts at 1.
	N int
	// Records is the number of records that a Rerun fault processes again. If it is 0, a single run picks a random
	// count from 1 to maxAutoRerun, and a Search tries each of those counts.
	Records int
}

// FaultKind is the type of a Fault.
type FaultKind string

// The kinds of faults.
const (
	// Stop crashes a task's thread after the task has stored records or rows. The thread loses its
	// memory and restarts immediately.
	Stop FaultKind = "stop"
	// These faults affect a hop, which is the message that continues an event on another task. Lose drops the message,
	// Double duplicates it, and Delay delays it.
	Lose   FaultKind = "lose"
	Double FaultKind = "double"
	Delay  FaultKind = "delay"
	// Rerun makes a task's stream sources process their latest records a second time, in order, even though nothing
	// failed. Rama can do this after a change of leader. This engine does it only as a simulated fault.
	Rerun FaultKind = "rerun"
	// These faults crash or partition one replica of a task's worker, after the task commits a write. They apply only
	// to replicated modules. In such a module, Stop is the same as CrashLeader.
	CrashLeader       FaultKind = "crash leader"
	PartitionLeader   FaultKind = "partition leader"
	PartitionFollower FaultKind = "partition follower"
)

// maxAutoRerun is the maximum number of records that a Rerun fault reprocesses if Fault.Records is not set.
const maxAutoRerun = 3

var replicaFaults = []FaultKind{CrashLeader, PartitionLeader, PartitionFollower}

// NeedsReplicas reports whether faults of this kind apply only to replicated modules.
func (k FaultKind) NeedsReplicas() bool { return slices.Contains(replicaFaults, k) }

// AfterWrite reports whether faults of this kind are injected after a write, rather than at a hop.
func (k FaultKind) AfterWrite() bool { return k == Stop || k == Rerun || k.NeedsReplicas() }

// AnyTask makes a Fault match every task.
const AnyTask = -1

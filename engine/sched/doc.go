// Package sched runs the threads of a module, in real time or in a simulation.
//
// A [task.Thread] is a state machine. A [Scheduler] supplies everything else: the inbox, the clock, the
// goroutine, and the writes to storage. A thread runs in steps called turns. In each turn, the scheduler calls
// Thread.Run, applies the returned batch of writes, calls Thread.Finish, and delivers the resulting messages.
// A [Pool] holds the running threads of one module in this process.
//
// [Real] (real.go) runs one goroutine per thread. [Sim] (sim.go) runs all threads in the caller's goroutine,
// with virtual time. A seed determines the order of the turns and the random [Faults] (simfaults.go,
// simnet.go). A [Plan] injects specific faults (faultplan.go). [Sim.StartReplicated] runs each worker as a
// Raft group (simreplication.go), whose leader can crash or be partitioned (simfailover.go).
//
// Invariants:
//   - No message or answer of a turn is delivered before the turn's batch has been applied.
//   - On a replicated store, a turn's results leave the process only after a quorum has committed its writes.
//     For a read-only turn, a quorum must instead confirm that the replica is still the leader.
//   - Messages from one task to another arrive in the order in which they were sent.
//   - A thread runs at most one turn at a time.
//   - A simulation with the same seed and the same sequence of calls runs the same turns.
package sched

// Package task is the state machine of a task thread, and the messages that it handles.
//
// [Thread.Run] takes the messages of one turn and the time, runs their events, and returns one storage batch. When the
// batch has been applied, [Thread.Finish] returns the messages and answers that may be sent. [Recover] and
// [Thread.Close] return the batches of the first and the last turn. Package sched drives these calls. Each [Message]
// type implements its own handler, the method run.
//
// Within a turn, the events of one stream topology on one task are a streaming batch. They see each other's writes,
// which become visible together or, if an event fails, are discarded together. The files microbatch*.go implement
// microbatch topologies, and query*.go implement query topologies.
//
// Invariants, which package internal/lint checks:
//   - The package starts no goroutine and reads no clock. Time and randomness come from the scheduler.
//   - A thread writes to the module's store only through the batches that it returns. Only spilled rows, which are
//     temporary, are written directly, to [Env.Spill].
package task

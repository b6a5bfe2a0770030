// Package replica is the state machine of one replica of a worker's store. The replicas of a worker form a Raft group
// (go.etcd.io/raft/v3), whose log entries are storage batches.
//
// A [Node] has no goroutine, lock, clock or network. Its driver passes it messages ([Node.Step]) and the time
// ([Node.Tick]), sends the messages from [Node.Outbox], and runs its disk [Job]s. There are two queues of jobs, called
// lanes: one appends to the log, and the other applies committed entries. The lanes may run concurrently with each
// other and with the Node, so a leader writes its log in parallel with its followers.
//
// The log and the data share one store. The log is synced. Data is applied without a sync, together with the applied
// index, and is recovered from the log after a crash. A replica that is behind the start of the leader's log receives a
// snapshot of the whole store.
//
// Invariants:
//   - A batch is applied entirely or not at all, although it may span several entries.
//   - Replicas with the same applied index have the same data.
//   - A replica that may have lost acknowledged entries never helps to elect a leader that lacks them (doubt.go).
//   - [Node.Leading] returns a term only after all entries of earlier terms have been applied. Once it has stopped
//     returning a term, it never returns that term again.
//   - The same seed and the same sequence of calls produce the same messages.
package replica

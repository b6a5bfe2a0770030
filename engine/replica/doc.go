// Package replica is the state machine of one replica of a worker's store. The replicas of a worker form a Raft group
// (go.etcd.io/raft/v3), whose log entries are storage batches.
//
// A [Node] has no goroutine, lock, clock or network. The caller supplies incoming messages ([Node.Step]) and the time
// ([Node.Tick]). The caller also sends the messages from [Node.Outbox], and runs the disk [Job]s.
//
// There are two queues of jobs, called lanes. One lane appends to the log, and the other applies committed entries. The
// lanes may run concurrently with each other and with the Node. A leader can therefore write its log while the
// followers write theirs.
//
// The log and the data share one store. Writes to the log are synced. Writes to the data include the applied index, and
// are not synced. After a crash, the data is recovered from the log. If a replica needs entries that the leader no
// longer has, it receives a snapshot of the whole store.
//
// Invariants:
//   - A batch is applied entirely or not at all, although it may span several entries.
//   - Replicas with the same applied index have the same data.
//   - A replica that may have lost acknowledged entries never helps to elect a leader that lacks them (doubt.go).
//   - [Node.Leading] returns a term only after all entries of earlier terms have been applied. Once it has stopped
//     returning a term, it never returns that term again.
//   - The same seed and the same sequence of calls produce the same messages.
package replica

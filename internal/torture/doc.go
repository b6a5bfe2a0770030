// Package torture tests replication with real processes. It starts a three-node cluster in a temporary
// directory, runs workloads on it, injects faults, and checks what the clients observed.
//
// Every client call is recorded as an operation in the history (history.go). A workload (workloads.go,
// todo.go, bulk.go) generates operations, and has a model (models.go) that checks the operations on one key.
// Workloads regularly move on to new keys, so that the cost of a check does not grow with the length of the
// run. At the end, the depots and the final values are compared with the history (verify.go). A restored
// backup is checked in the same way (backup.go).
//
// Faults are injected in a sequence of steps. These invariants hold:
//   - When a step begins, the cluster is healthy, and every module has the standard number of tasks, threads
//     and workers (faults.go).
//   - A step may inject several faults at once, but damages the data of at most one node (logdamage.go,
//     replicacheck.go).
//   - While only one node or link is impaired, the modules must serve appends and reads (availability.go).
//   - The seed determines the sequence of faults. It does not determine timing or the results of elections.
//   - The package changes the network only inside namespaces that it has created (network_linux.go), and
//     freezes only file systems that it has mounted (disk_linux.go).
package torture

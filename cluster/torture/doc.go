// Package torture tests replication with real processes. It starts a three-node cluster in a temporary directory, runs
// workloads on it, injects one fault at a time, and checks what the clients observed.
//
// Every client call is an operation in the history (history.go). A workload (workloads.go, todo.go) generates
// operations, and has a model (models.go) that checks the operations on one key. Keys are replaced regularly, so that
// the cost of a check does not grow with the length of the run. At the end, the depots and the final values are
// compared with the history (verify.go).
//
// Invariants:
//   - A fault affects one node, and begins only after all replicas have recovered from the previous one (faults.go).
//   - The seed determines the sequence of faults. It does not determine timing or the results of elections.
//   - The package changes the network only inside namespaces that it has created (network_linux.go).
package torture

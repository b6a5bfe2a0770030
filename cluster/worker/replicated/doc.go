// Package replicated runs one replica of a worker on a real cluster, as opposed to a simulated one.
//
// A [Replica] drives the Raft state machine of package engine/replica (driver.go). It exchanges Raft messages with the
// other replicas over links (transport.go). Whenever a Replica becomes the leader, it starts a new worker.Worker, whose
// writes go through the Raft log (lead.go). The Replica and that Worker share one address. Clients find the Worker by
// subscribing to the replicas.
//
// The conductors decide which replicas should exist ([Group]), and the leader changes the Raft membership to match.
//
// Each replica verifies its own files in the background (health.go). The leader also compares the data of all replicas
// (compare.go).
//
// Invariants:
//   - A term has at most one Worker, and that Worker sends nothing after the term has ended.
//   - A new group serves only after all its replicas have become voters.
//   - A replica whose directory has lost data never rejoins under its old ID.
package replicated

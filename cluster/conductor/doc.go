// Package conductor replicates a cluster's metadata, a [meta.State], with hashicorp/raft. It is the only package that
// imports that library.
//
// A [Conductor] is one Raft voter. Its log, votes and snapshots are in the node's store. [Conductor.Apply] commits a
// command, and [Conductor.Fresh] is a linearizable read; both work only on the leader. Package node decides which
// nodes are voters. The functions in recovery.go operate on a store while no Conductor uses it.
//
// Invariants:
//   - A command is acknowledged only after a quorum has stored it.
//   - Conductors that have applied the same log index have the same State.
//   - A voter is identified by its ID, never by its network address.
package conductor

// Package agg implements aggregators, which reduce many rows to one value.
//
// Start returns an aggregator's initial state, Step adds a row, and Finish converts the state to the result. For a
// Combiner, Combine merges two partial states.
//
// Path returns a path that adds one row to an aggregate stored in a PState. PartPath does the same for a partial
// result. The cost of these paths does not depend on the size of the stored aggregate.
package agg

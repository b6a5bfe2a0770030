// Package agg implements aggregators, which reduce many rows to one value.
//
// Start returns an aggregator's initial state, Step adds a row, and Finish converts the state to the result. For a
// Combiner, Combine merges two partial states.
//
// Path applies one row to a location in a PState, and PartPath applies a partial result. The cost of these paths does
// not depend on how much data the location already holds.
package agg

// Package cost measures the cost of operations, such as appends and queries, in a simulated cluster.
//
// An operation is all the work caused by one depot record, microbatch, query or client select. The engine reports each
// event to a Meter. The Meter keeps totals for each operation and for each dataflow statement. Summarize turns the
// totals into a Report of averages.
//
// Reads and writes are counted whether or not they hit a cache, so the counts depend only on the module and on the
// order of its events. Go functions, task globals and the engine's coordination of batch blocks are not counted.
// Without a Meter, the only overhead is a nil check at each instrumented point.
package cost

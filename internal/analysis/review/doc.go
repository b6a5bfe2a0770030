// Package review finds design bugs in modules.
//
// It records the calls that a program's Main makes to a cluster (the trace), and replays them in the simulator. Each
// check compares replays that should agree: with and without a fault, on one task and on many, with and without
// restarts, and concurrent against serial. Two more checks measure costs with copies of the records.
//
// If Main states invariants (statements.go), the review also derives inputs from the trace (vary.go, mutate.go),
// checks the invariants after each of their steps (trial.go), and shrinks an input that fails (shrink.go).
//
// A replay owns the clock, the ticks and the random values (replay.go). Values that depend on them are masked before
// a comparison (compare.go). Budgets count simulated work, never time, so a review is repeatable.
//
// A review changes the settings of package runenv, so nothing else in the process may create a cluster meanwhile.
package review

// Package review finds design bugs in modules.
//
// It records the calls that a program's Main makes to a cluster (the trace), and replays them in the simulator. Each
// check (checks.go) compares replays that should agree: with and without a fault, on one task and on many, with and
// without restarts, and concurrent against serial. Two more checks measure costs with copies of the records.
//
// If Main states invariants (statements.go), the review also derives inputs from the trace (package inputs),
// checks the invariants after each of their steps (trial.go), and shrinks an input that fails.
//
// A review changes the settings of package runenv, so nothing else in the process may create a cluster meanwhile.
package review

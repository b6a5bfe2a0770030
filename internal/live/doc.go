// Package live runs the inputs of a prompt. It serves the terminal UI, plain mode, the repl command and the checks of
// lesson samples, and has no user interface of its own.
//
// A live [Run] is source files plus a list of inputs, on a deterministic simulation whose clock is stopped. A save,
// undo, reset and an edited sample all replay that list in a new child process (replay.go). An input is Go or a short
// command (grammar.go), of which append, select and query expand to Go (expand.go).
//
// Only code that the user has just typed can open a real cluster or data on disk. After that, the run never replays.
package live

// Package live runs the inputs of a prompt. It serves the terminal UI, plain mode, the repl command and the checks of
// lesson samples, and has no user interface of its own.
//
// [Run.Enter] splits text with package syntax, and routes each input to the target (enter.go): a simulation, or a real
// cluster, whose commands package clustercmd runs. In a simulation, append, select and query expand to Go (expand.go).
//
// A live [Run] is source files plus a list of inputs, on a deterministic simulation whose clock is stopped. A save,
// undo, reset and an edited sample all replay that list in a new child process (replay.go).
//
// Only code that the user has just typed can open a real cluster or data on disk. Such an input, and those after it,
// never join the list.
package live

// Package cliargs parses command-line arguments that refer to a deployed module: the names of depots and PStates,
// values and paths.
//
// A value is JSON, a UUID or a Go expression. Paths and Go expressions are evaluated by the interpreter, and may use
// the record types in the module's source.
//
// A shell expands an unquoted *depot or $$pstate before the program sees it. The package detects this mistake, and
// shows how to quote the argument.
//
// The package only parses: it sends nothing to the cluster.
package cliargs

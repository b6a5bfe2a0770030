// Package repl is the interactive prompt for Go and the DSL.
//
// [Run] reads from a terminal or a pipe, and passes the inputs to package live.
//
// The package does not read flags or environment variables, and does not exit the process: the command passes [Options]
// and maps errors to exit codes.
package repl

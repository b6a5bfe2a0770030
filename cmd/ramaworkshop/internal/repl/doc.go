// Package repl is the interactive prompt for Go and the DSL.
//
// There are two front ends. [Run] (terminal.go) reads from a terminal or a pipe, and [OpenConsole] (pane.go) serves
// the prompt pane of the terminal UI. Both use an evaluator, which recognizes the words step, help and exit, reloads
// changed files, and formats errors. The code itself runs in a child process, a program.Session.
//
// The package does not read flags or environment variables, and does not exit the process: the command passes [Options]
// and maps errors to exit codes.
package repl

// Package clustercmd runs the inputs of a prompt on a real cluster.
//
// Each command is a child process of this program, so it behaves as it does in a terminal, and several can run at once.
// No shell is involved. Short commands expand to command lines. A [Runner] keeps no list of inputs:
// a command runs once, when the user enters it.
package clustercmd

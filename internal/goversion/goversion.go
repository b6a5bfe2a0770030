// Package goversion states which versions of Go the project supports. Importing it makes a build with a newer Go fail
// with instructions.
package goversion

import "go/version"

const (
	// Language is the language version of interpreted programs, whichever Go built the interpreter.
	Language = "go1.26"
	// Newest is the newest tested toolchain.
	Newest = "go1.27.3"
	// Select is the command that makes a newer go command use Newest. It works in every shell.
	Select = "go env -w GOTOOLCHAIN=" + Newest + "+auto"
)

// TooNew reports whether a version such as "go1.30.1" belongs to a later major release than Newest.
func TooNew(v string) bool { return version.Compare(version.Lang(v), version.Lang(Newest)) > 0 }

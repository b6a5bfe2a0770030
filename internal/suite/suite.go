// Package suite tells tests which suite is running: the default one ("go test ./...") or the long one (.ci/long), which
// adds the exhaustive variants.
package suite

import (
	"os"
	"testing"
)

// Variable is the name of the environment variable that enables the long test suite. Set it to a number, which
// randomized tests use as their seed.
const Variable = "RAMAWORKSHOP_LONG"

// Long reports whether the long suite is running.
func Long() bool { return os.Getenv(Variable) != "" }

// OnlyLong skips the test in the default suite.
func OnlyLong(t testing.TB) {
	t.Helper()
	if !Long() {
		t.Skip("part of the long suite: set " + Variable + "=1")
	}
}

// Size returns its first argument in the default suite, and its second argument in the long suite.
func Size[T any](quick, long T) T {
	if Long() {
		return long
	}
	return quick
}

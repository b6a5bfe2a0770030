// Package suite tells tests which of three sizes is running. The default suite ("go test ./...") shows that every
// feature works. The medium suite (.ci/run) has every check that a change must pass. The long suite (.ci/long) adds the
// exhaustive variants. Each includes the smaller ones.
package suite

import (
	"flag"
	"os"
	"strings"
	"testing"
)

// Variable is the name of the environment variable that enables the long test suite. Set it to a number, which
// randomized tests use as their seed.
const Variable = "RAMAWORKSHOP_LONG"

// Long reports whether the long suite is running.
func Long() bool { return os.Getenv(Variable) != "" }

// OnlyLong skips the test unless the long suite is running.
func OnlyLong(t testing.TB) {
	t.Helper()
	if !Long() {
		t.Skip("part of the long suite: set " + Variable + "=1")
	}
}

// Size returns its second argument in the long suite, and otherwise its first.
func Size[T any](quick, long T) T {
	if Long() {
		return long
	}
	return quick
}

// ReducedAttr is the attribute of a test that the default suite has skipped or reduced.
const ReducedAttr = "reduced"

// Medium reports whether t runs at least at its medium size. A test does so whenever -run has selected it. Otherwise,
// Medium marks t with ReducedAttr, so that .ci/run selects it after the default suite.
func Medium(t testing.TB) bool {
	if Long() || flag.Lookup("test.run").Value.String() != "" {
		return true
	}
	t.Attr(ReducedAttr, "true")
	return false
}

// OnlyMedium skips the test in the default suite.
func OnlyMedium(t testing.TB) {
	t.Helper()
	if !Medium(t) {
		name, _, _ := strings.Cut(t.Name(), "/")
		t.Skip("part of the medium suite: pass -run " + name)
	}
}

// Few returns few in the default suite, and otherwise all.
func Few[T any](t testing.TB, few, all T) T {
	if Medium(t) {
		return all
	}
	return few
}

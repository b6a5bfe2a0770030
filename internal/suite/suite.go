// Package suite tells tests which of three sizes is running. The default suite ("go test ./...") shows that every
// feature works. The medium suite ("go test -tags medium ./...") has every check that a change must pass. The long
// suite (.ci/long) adds the exhaustive variants. Each includes the smaller ones.
package suite

import (
	"os"
	"slices"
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

// isTagged reports whether the tests were built with the tag "medium". A constant in a tagged file would make the go
// command compile every package's tests twice, once for each suite.
func isTagged() bool { return slices.Contains(strings.Split(buildSetting("-tags"), ","), "medium") }

// Medium reports whether t runs at least at its medium size. If it does not, Medium marks t with ReducedAttr, so that
// .ci/run selects it after the default suite.
func Medium(t testing.TB) bool {
	if Long() || isTagged() {
		return true
	}
	t.Attr(ReducedAttr, "true")
	return false
}

// MediumSkip is the message of a test that the default suite skips.
const MediumSkip = "part of the medium suite: pass -tags medium"

// OnlyMedium skips the test in the default suite.
func OnlyMedium(t testing.TB) {
	t.Helper()
	if !Medium(t) {
		t.Skip(MediumSkip)
	}
}

// Few returns few in the default suite, and otherwise all.
func Few[T any](t testing.TB, few, all T) T {
	if Medium(t) {
		return all
	}
	return few
}

//go:build go1.28 && !untested_go_version

package goversion

// This declaration is invalid on purpose, so that the compiler prints the string. Pebble's dependency cockroachdb/swiss
// has the same build constraint, but fails with undefined names.
var _ int = "ramaworkshop needs Go 1.26 or 1.27. Run this, then try again: go env -w GOTOOLCHAIN=go1.27.3+auto"

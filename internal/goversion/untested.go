//go:build go1.28 && !untested_go_version

package goversion

// These declarations are invalid on purpose, so that the compiler prints the strings. Pebble's dependency
// cockroachdb/swiss has the same build constraint, but fails with undefined names.
var _ int = "With Go 1.28, add -tags untested_go_version after go run, go install, go build or go test."

var _ int = "With a later Go, run this, then try again: go env -w GOTOOLCHAIN=go1.27.3+auto"

var _ int = "If GOTOOLCHAIN is set in your environment, as in Docker images, change it there instead."

var _ int = "In a module of your own, also run: go mod edit -go=1.26.0"

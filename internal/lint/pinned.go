//go:build pinned

package lint

// This file is never compiled. Its import makes "go mod tidy" keep genproto in go.mod.
//
// Pebble's dependencies require an old version of genproto. That version contains packages that have since moved to the
// modules genproto/googleapis/*, so importing them is ambiguous. Requiring a newer genproto fixes this, even for
// applications that import this module.
//
// An exclude directive would not work: it applies only to this module, and "go install PACKAGE@VERSION" rejects it.
import _ "google.golang.org/genproto/protobuf/ptype"

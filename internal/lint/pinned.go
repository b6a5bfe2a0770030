//go:build pinned

package lint

// This file is never compiled. Its import makes "go mod tidy" keep genproto in go.mod.
//
// Pebble's dependencies require an old version of genproto. Some packages of that version also exist in the newer
// modules genproto/googleapis/*, which causes "ambiguous import" errors. Requiring a newer genproto fixes the errors,
// even for applications that import ramaworkshop.
//
// An exclude directive would not work: it has no effect on those applications, and "go install PACKAGE@VERSION" rejects
// it.
import _ "google.golang.org/genproto/protobuf/ptype"

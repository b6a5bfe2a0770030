// Package protocol defines the one version number of everything that the processes of a cluster send each other.
//
// Nodes, workers, compiled modules, the CLI and Go clients work together only if they have the same Number. It is
// checked in the gossip (cluster/node), in the names of a node's RPC methods (cluster/api), in the handshake of a link
// (cluster/link), and before a node runs a compiled module. No other code has to consider a peer's release.
//
// Stored data has its own format versions, which do not depend on Number.
package protocol

import (
	"errors"
	"fmt"
	"strconv"
)

const (
	// Number is raised by the first change to any message after a release, and so at most once per release.
	Number = 3
	// Release is the release that this code is, or will become.
	Release = "v0.13.0"
)

// firstNumber is the lowest Number whose processes announce their release.
const firstNumber = 3

// A Version is what a process announces about itself.
type Version struct {
	Number  int
	Release string
}

// Own is the version of this process.
var Own = Version{Number, Release}

// Parse returns the Version with the given fields. Anything but an integer counts as the number 0.
func Parse(number, release string) Version {
	n, _ := strconv.Atoi(number)
	return Version{n, release}
}

// String returns the version for a message, such as "v0.13.0 (protocol 3)".
func (v Version) String() string {
	if v.Number < firstNumber {
		return "v0.12.0 or earlier"
	}
	return fmt.Sprintf("%s (protocol %d)", v.Release, v.Number)
}

// ErrMismatch matches the error for a peer with another Number. Retrying does not help.
var ErrMismatch = errors.New("these releases are incompatible")

// Mismatch returns an ErrMismatch that names two processes and their releases. The caller appends what to do.
func Mismatch(a string, va Version, b string, vb Version) error {
	return fmt.Errorf("%s runs ramaworkshop %v and %s runs %v, but %w", a, va, b, vb, ErrMismatch)
}

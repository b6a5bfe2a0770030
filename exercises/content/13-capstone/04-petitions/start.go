//go:build exercise

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Entry is one of a user's current signatures. Do not change it.
type Entry struct {
	Petition string
	At       int64 // when the user signed
	Count    int64 // the petition's current count
}

var Petitions = Module("Petitions", func(setup *Setup, topologies *Topologies) {
})

// Sign adds a signature, unless the user has a current one on that petition. It reports whether it has.
func Sign(ctx context.Context, c *Cluster, signature, user, petition string, at int64) (bool, error) {
	return false, nil
}

// Withdraw withdraws a signature, if it is current.
func Withdraw(ctx context.Context, c *Cluster, signature, user string) error {
	return nil
}

// Count returns the number of current signatures on a petition.
func Count(ctx context.Context, c *Cluster, petition string) (int64, error) {
	return 0, nil
}

// Signed returns up to limit of a user's current signatures with At < before, the latest first.
func Signed(ctx context.Context, c *Cluster, user string, before int64, limit int) ([]Entry, error) {
	return nil, nil
}

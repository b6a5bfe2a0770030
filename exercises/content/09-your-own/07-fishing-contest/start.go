//go:build exercise

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var Contest = Module("Contest", func(setup *Setup, topologies *Topologies) {
})

// Weigh enters a catch, and reports whether it is heavier than every earlier catch on its lake.
func Weigh(ctx context.Context, c *Cluster, catch, lake, angler string, grams int64) (bool, error) {
	return false, nil
}

// Heaviest returns the grams of the heaviest catch on a lake, or 0.
func Heaviest(ctx context.Context, c *Cluster, lake string) (int64, error) {
	return 0, nil
}

// Total returns the total grams of an angler's catches, or 0.
func Total(ctx context.Context, c *Cluster, angler string) (int64, error) {
	return 0, nil
}

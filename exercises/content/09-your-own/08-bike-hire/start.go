//go:build exercise

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Ride is a finished ride. Do not change it.
type Ride struct {
	Bike       string
	Start, End int64
}

var Bikes = Module("Bikes", func(setup *Setup, topologies *Topologies) {
})

// Unlock starts a ride if the bike is free, and reports whether it has.
func Unlock(ctx context.Context, c *Cluster, ride, bike, rider string, at int64) (bool, error) {
	return false, nil
}

// Return ends a ride, if it has the bike.
func Return(ctx context.Context, c *Cluster, ride, bike string, at int64) error {
	return nil
}

// RiderOf returns the rider who has a bike, or "".
func RiderOf(ctx context.Context, c *Cluster, bike string) (string, error) {
	return "", nil
}

// History returns up to limit finished rides with End < before, the latest first.
func History(ctx context.Context, c *Cluster, rider string, before int64, limit int) ([]Ride, error) {
	return nil, nil
}

// SecondsOn returns the total duration of the rides that ended on a day.
func SecondsOn(ctx context.Context, c *Cluster, rider string, day int64) (int64, error) {
	return 0, nil
}

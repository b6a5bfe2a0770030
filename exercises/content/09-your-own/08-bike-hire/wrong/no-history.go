//go:build exercise

// finding: wrong-result

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Ride is a finished ride. Do not change it.
type Ride struct {
	Bike       string
	Start, End int64
}

// Bikes is a model's first attempt, which has no history yet.
var Bikes = Module("Bikes", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*calls", HashBy("bike"))
	s := topologies.Stream("core")
	s.DeclarePState("$$bikes", MapSchema(String, FixedKeys{"ride": String, "rider": String}))
	s.Source("*calls", Keys("*op", "*ride", "*bike", "*rider", "*at"),
		LocalSelect("$$bikes", Key("*bike", "ride")).Out("*current"),
		If(ops.Eq("*op", "unlock"),
			If(ops.IsNil("*current"),
				LocalTransform("$$bikes", Key("*bike"), TermVal(M{"ride": "*ride", "rider": "*rider"})),
			),
			AckReturn(ops.Eq(Or("*current", "*ride"), "*ride")),
		).Else(
			Filter(ops.Eq("*current", "*ride")),
			LocalTransform("$$bikes", Key("*bike"), None),
		),
	)
})

// Unlock starts a ride if the bike is free, and reports whether it has.
func Unlock(ctx context.Context, c *Cluster, ride, bike, rider string, at int64) (bool, error) {
	acks, err := c.Depot("Bikes", "*calls").Append(ctx, M{"op": "unlock", "ride": ride, "bike": bike, "rider": rider, "at": at})
	if err != nil {
		return false, err
	}
	return acks["core"] == true, nil
}

// Return ends a ride, if it has the bike.
func Return(ctx context.Context, c *Cluster, ride, bike string, at int64) error {
	_, err := c.Depot("Bikes", "*calls").Append(ctx, M{"op": "return", "ride": ride, "bike": bike, "at": at})
	return err
}

// RiderOf returns the rider who has a bike, or "".
func RiderOf(ctx context.Context, c *Cluster, bike string) (string, error) {
	v, err := c.PState("Bikes", "$$bikes").SelectOne(ctx, Key(bike, "rider"))
	if err != nil {
		return "", err
	}
	rider, _ := v.(string)
	return rider, nil
}

// History returns up to limit finished rides with End < before, the latest first.
func History(ctx context.Context, c *Cluster, rider string, before int64, limit int) ([]Ride, error) {
	return nil, nil
}

// SecondsOn returns the total duration of the rides that ended on a day.
func SecondsOn(ctx context.Context, c *Cluster, rider string, day int64) (int64, error) {
	return 0, nil
}

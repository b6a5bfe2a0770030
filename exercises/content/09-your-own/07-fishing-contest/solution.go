//go:build exercise

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Contest = Module("Contest", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*catches", HashBy("lake"))

	s := topologies.Stream("scales")
	s.DeclarePState("$$records", MapSchema(String, Long))
	s.DeclarePState("$$results", MapSchema(String, MapSchema(String, Bool).Subindexed()))
	s.Source("*catches", Keys("*catch", "*lake", "*grams"),
		LocalSelect("$$results", Key("*lake", "*catch")).Out("*earlier"),
		If(ops.IsNil("*earlier"),
			LocalSelect("$$records", Key("*lake"), NilToVal(0)).Out("*record"),
			ops.Gt("*grams", "*record").Out("*heavier"),
			LocalTransform("$$results", Key("*lake", "*catch"), TermVal("*heavier")),
			If("*heavier", LocalTransform("$$records", Key("*lake"), TermVal("*grams"))),
		),
		LocalSelect("$$results", Key("*lake", "*catch")).Out("*result"),
		AckReturn("*result"),
	)

	mb := topologies.Microbatch("prizes")
	mb.DeclarePState("$$counted", MapSchema(String, MapSchema(String, Long).Subindexed()))
	mb.DeclarePState("$$totals", MapSchema(String, Long))
	mb.Source("*catches", "%catches",
		Invoke("%catches").Out(Keys("*catch", "*angler", "*grams")),
		HashPartition("*angler"),
		LocalSelect("$$counted", Key("*angler", "*catch")).Out("*counted"),
		Filter(ops.IsNil("*counted")), // a repeated call appends the catch again
		LocalTransform("$$counted", Key("*angler", "*catch"), TermVal("*grams")),
		LocalTransform("$$totals", Key("*angler"), NilToVal(0), Term(ops.Plus, "*grams")),
	)
})

// Weigh enters a catch, and reports whether it is heavier than every earlier catch on its lake.
func Weigh(ctx context.Context, c *Cluster, catch, lake, angler string, grams int64) (bool, error) {
	entry := M{"catch": catch, "lake": lake, "angler": angler, "grams": grams}
	acks, err := c.Depot("Contest", "*catches").Append(ctx, entry)
	if err != nil {
		return false, err
	}
	return acks["scales"] == true, nil
}

// Heaviest returns the grams of the heaviest catch on a lake, or 0.
func Heaviest(ctx context.Context, c *Cluster, lake string) (grams int64, err error) {
	err = c.PState("Contest", "$$records").SelectInto(ctx, &grams, Key(lake), NilToVal(0))
	return grams, err
}

// Total returns the total grams of an angler's catches, or 0.
func Total(ctx context.Context, c *Cluster, angler string) (grams int64, err error) {
	err = c.PState("Contest", "$$totals").SelectInto(ctx, &grams, Key(angler), NilToVal(0))
	return grams, err
}

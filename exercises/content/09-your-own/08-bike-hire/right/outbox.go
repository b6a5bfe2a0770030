//go:build exercise

package main

import (
	"context"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Ride is a finished ride. Do not change it.
type Ride struct {
	Bike       string
	Start, End int64
}

type (
	UnlockBike struct {
		Ride, Bike, Rider string
		At                int64
	}
	ReturnBike struct {
		Ride, Bike string
		At         int64
	}
)

func newRide(bike string, start, end int64) Ride { return Ride{bike, start, end} }

// Bikes leaves each finished ride in an outbox on the bike's task. A tick delivers it to the rider's task.
var Bikes = Module("Bikes", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*commands", HashBy("bike"))
	setup.DeclareTickDepot("*tick", 20*time.Second)

	s := topologies.Stream("locks")
	s.DeclarePState("$$bikes", MapSchema(String, FixedKeys{"ride": String, "rider": String, "start": Long}))
	// $$answers and $$outbox are keyed by ride ID, on the task of the ride's bike.
	s.DeclarePState("$$answers", MapSchema(String, Bool))
	s.DeclarePState("$$outbox", MapSchema(String, FixedKeys{"bike": String, "rider": String, "start": Long, "end": Long}))
	s.DeclarePState("$$history", MapSchema(String, MapSchema(Long, ClassOf(Ride{})).Subindexed()))
	s.DeclarePState("$$seconds", MapSchema(String, MapSchema(Long, Long).Subindexed()))

	s.Source("*commands", "*command", SubSource("*command",
		On(UnlockBike{}, Keys("*ride", "*bike", "*rider", "*at"),
			LocalSelect("$$answers", Key("*ride")).Out("*earlier"),
			If(ops.IsNil("*earlier"),
				LocalSelect("$$bikes", Key("*bike"), View(ops.IsNil)).Out("*free"),
				LocalTransform("$$answers", Key("*ride"), TermVal("*free")),
				If("*free",
					LocalTransform("$$bikes", Key("*bike"), TermVal(M{"ride": "*ride", "rider": "*rider", "start": "*at"})),
				),
			),
			LocalSelect("$$answers", Key("*ride")).Out("*ok"),
			AckReturn("*ok"),
		),
		// This handler is one event, so a crash cannot separate its two writes.
		On(ReturnBike{}, Keys("*ride", "*bike", "*at"),
			LocalSelect("$$bikes", Key("*bike"), Selected(Key("ride"), PredEq("*ride"))).Out(Keys("*rider", "*start")),
			LocalTransform("$$bikes", Key("*bike"), None),
			LocalTransform("$$outbox", Key("*ride"),
				TermVal(M{"bike": "*bike", "rider": "*rider", "start": "*start", "end": "*at"})),
		),
	))

	// A ride leaves the outbox only after its delivery, so it can be delivered more than once.
	s.Source("*tick", "*now",
		AllPartition(),
		LocalSelect("$$outbox", MapKeys).Out("*ride"),
		LocalSelect("$$outbox", Key("*ride")).Out(Keys("*bike", "*rider", "*start", "*end")),

		HashPartition("*rider"),
		LocalSelect("$$history", Key("*rider", "*end")).Out("*known"),
		If(ops.IsNil("*known"),
			Call(newRide, "*bike", "*start", "*end").Out("*finished"),
			LocalTransform("$$history", Key("*rider", "*end"), TermVal("*finished")),
			ops.Quot("*end", 86400).Out("*day"),
			ops.Minus("*end", "*start").Out("*duration"),
			LocalTransform("$$seconds", Key("*rider", "*day"), NilToVal(0), Term(ops.Plus, "*duration")),
		),

		HashPartition("*bike"),
		LocalTransform("$$outbox", Key("*ride"), None),
	)
})

func Unlock(ctx context.Context, c *Cluster, ride, bike, rider string, at int64) (bool, error) {
	acks, err := c.Depot("Bikes", "*commands").Append(ctx, UnlockBike{ride, bike, rider, at})
	if err != nil {
		return false, err
	}
	return acks["locks"] == true, nil
}

func Return(ctx context.Context, c *Cluster, ride, bike string, at int64) error {
	_, err := c.Depot("Bikes", "*commands").Append(ctx, ReturnBike{ride, bike, at})
	return err
}

func RiderOf(ctx context.Context, c *Cluster, bike string) (rider string, err error) {
	err = c.PState("Bikes", "$$bikes").SelectInto(ctx, &rider, Key(bike, "rider"), NilToVal(""))
	return rider, err
}

func History(ctx context.Context, c *Cluster, rider string, before int64, limit int) (rides []Ride, err error) {
	err = c.PState("Bikes", "$$history").SelectAllInto(ctx, &rides,
		Key(rider), SortedMapRangeTo(before, RangeOptions{Max: limit}), MapVals)
	slices.Reverse(rides)
	return rides, err
}

func SecondsOn(ctx context.Context, c *Cluster, rider string, day int64) (seconds int64, err error) {
	err = c.PState("Bikes", "$$seconds").SelectInto(ctx, &seconds, Key(rider, day), NilToVal(0))
	return seconds, err
}

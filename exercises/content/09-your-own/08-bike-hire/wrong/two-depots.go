//go:build exercise

// finding: wrong-in-one-microbatch

package main

import (
	"context"
	"slices"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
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

// Bikes has a depot for each command, so the microbatch loses their order.
var Bikes = Module("Bikes", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*unlocks", HashBy("bike"))
	setup.DeclareDepot("*returns", HashBy("bike"))
	bikes := MapSchema(String, FixedKeys{"ride": String, "rider": String, "start": Long})

	s := topologies.Stream("locks")
	s.DeclarePState("$$bikes", bikes)
	s.DeclarePState("$$answers", MapSchema(String, Bool))
	s.Source("*unlocks", Keys("*ride", "*bike", "*rider", "*at"),
		start("$$bikes", "$$answers"),
		LocalSelect("$$answers", Key("*ride")).Out("*ok"),
		AckReturn("*ok"),
	)
	s.Source("*returns", Keys("*ride", "*bike", "*at"), finish("$$bikes"))

	mb := topologies.Microbatch("billing")
	mb.DeclarePState("$$open", bikes)
	mb.DeclarePState("$$seen", MapSchema(String, Bool))
	mb.DeclarePState("$$history", MapSchema(String, MapSchema(Long, ClassOf(Ride{})).Subindexed()))
	mb.DeclarePState("$$seconds", MapSchema(String, MapSchema(Long, Long).Subindexed()))
	mb.Source("*unlocks", "%unlocks", Invoke("%unlocks").Out(Keys("*ride", "*bike", "*rider", "*at")),
		start("$$open", "$$seen"),
	)
	mb.Source("*returns", "%returns", Invoke("%returns").Out(Keys("*ride", "*bike", "*at")),
		finish("$$open"),
		bill(),
	)
})

// start decides an attempt to unlock, unless it has been decided before.
func start(bikes, answers string) Stmt {
	return Do(
		LocalSelect(answers, Key("*ride")).Out("*earlier"),
		If(ops.IsNil("*earlier"),
			LocalSelect(bikes, Key("*bike"), View(ops.IsNil)).Out("*free"),
			LocalTransform(answers, Key("*ride"), TermVal("*free")),
			If("*free",
				LocalTransform(bikes, Key("*bike"), TermVal(M{"ride": "*ride", "rider": "*rider", "start": "*at"})),
			),
		),
	)
}

// finish frees the bike and binds *rider and *start, or stops if the ride does not have the bike.
func finish(bikes string) Stmt {
	return Do(
		LocalSelect(bikes, Key("*bike"), Selected(Key("ride"), PredEq("*ride"))).Out(Keys("*rider", "*start")),
		LocalTransform(bikes, Key("*bike"), None),
	)
}

func bill() Stmt {
	return Do(
		HashPartition("*rider"),
		Call(newRide, "*bike", "*start", "*at").Out("*finished"),
		LocalTransform("$$history", Key("*rider", "*at"), TermVal("*finished")),
		ops.Quot("*at", 86400).Out("*day"),
		Compound("$$seconds", M{"*rider": M{"*day": aggs.Sum(ops.Minus("*at", "*start"))}}),
	)
}

func Unlock(ctx context.Context, c *Cluster, ride, bike, rider string, at int64) (bool, error) {
	acks, err := c.Depot("Bikes", "*unlocks").Append(ctx, UnlockBike{ride, bike, rider, at})
	if err != nil {
		return false, err
	}
	return acks["locks"] == true, nil
}

func Return(ctx context.Context, c *Cluster, ride, bike string, at int64) error {
	_, err := c.Depot("Bikes", "*returns").Append(ctx, ReturnBike{ride, bike, at})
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

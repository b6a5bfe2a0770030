//go:build exercise

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Ride is a finished ride. Do not change it.
type Ride struct {
	Bike       string
	Start, End int64
}

// Bikes publishes finished rides in a depot of their own, from which a microbatch bills them. Clients read with queries.
var Bikes = Module("Bikes", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*unlocks", HashBy("bike"))
	setup.DeclareDepot("*returns", HashBy("bike"))
	setup.DeclareDepot("*finished", HashBy("rider"))

	s := topologies.Stream("locks")
	s.DeclarePState("$$bikes", MapSchema(String, FixedKeys{
		"current": String,
		"rides":   MapSchema(String, FixedKeys{"ok": Bool, "rider": String, "start": Long}).Subindexed(),
	}))
	s.Source("*unlocks", Keys("*ride", "*bike", "*rider", "*at"),
		LocalSelect("$$bikes", Key("*bike", "rides", "*ride")).Out("*earlier"),
		If(ops.IsNil("*earlier"),
			LocalSelect("$$bikes", Key("*bike", "current"), View(ops.IsNil)).Out("*free"),
			LocalTransform("$$bikes", Key("*bike", "rides", "*ride"),
				TermVal(M{"ok": "*free", "rider": "*rider", "start": "*at"})),
			If("*free", LocalTransform("$$bikes", Key("*bike", "current"), TermVal("*ride"))),
		),
		LocalSelect("$$bikes", Key("*bike", "rides", "*ride", "ok")).Out("*ok"),
		AckReturn("*ok"),
	)
	s.Source("*returns", Keys("*ride", "*bike", "*at"),
		LocalSelect("$$bikes", Must("*bike", "rides", "*ride")).Out(Keys("*ok", "*rider", "*start")),
		Filter("*ok"),
		LocalTransform("$$bikes", Key("*bike", "current"), PredEq("*ride"), None),
		HashPartitionOf("*finished", "*rider"),
		DepotAppend("*finished", M{"rider": "*rider", "bike": "*bike", "start": "*start", "end": "*at"}),
	)

	mb := topologies.Microbatch("billing")
	mb.DeclarePState("$$riders", MapSchema(String, FixedKeys{
		"rides": MapSchema(Long, FixedKeys{"bike": String, "start": Long, "end": Long}).Subindexed(),
		"days":  MapSchema(Long, Long).Subindexed(),
	}))
	mb.Source("*finished", "%finished", Invoke("%finished").Out(Keys("*rider", "*bike", "*start", "*end")),
		// A retry of the stream publishes a ride again.
		LocalSelect("$$riders", Key("*rider", "rides", "*end"), Pred(ops.IsNil)),
		LocalTransform("$$riders", Key("*rider", "rides", "*end"),
			TermVal(M{"bike": "*bike", "start": "*start", "end": "*end"})),
		ops.Quot("*end", 86400).Out("*day"),
		Compound("$$riders", M{"*rider": M{"days": M{"*day": aggs.Sum(ops.Minus("*end", "*start"))}}}),
	)

	topologies.Query("riderOf", In("*bike"), "*rider",
		HashPartition("*bike"),
		LocalSelect("$$bikes", Key("*bike", "current"), NilToVal("")).Out("*ride"),
		LocalSelect("$$bikes", Key("*bike", "rides", "*ride", "rider"), NilToVal("")).Out("*rider"),
		OriginPartition(),
	)
	topologies.Query("history", In("*rider", "*before", "*limit"), "*page",
		HashPartition("*rider"),
		LocalSelect("$$riders", Key("*rider", "rides"),
			Subselect(SortedMapRangeTo("*before", RangeOptions{Max: "*limit"}), MapVals), View(ops.Reverse)).Out("*page"),
		OriginPartition(),
	)
})

func Unlock(ctx context.Context, c *Cluster, ride, bike, rider string, at int64) (bool, error) {
	acks, err := c.Depot("Bikes", "*unlocks").Append(ctx, M{"ride": ride, "bike": bike, "rider": rider, "at": at})
	if err != nil {
		return false, err
	}
	return acks["locks"] == true, nil
}

func Return(ctx context.Context, c *Cluster, ride, bike string, at int64) error {
	_, err := c.Depot("Bikes", "*returns").Append(ctx, M{"ride": ride, "bike": bike, "at": at})
	return err
}

func RiderOf(ctx context.Context, c *Cluster, bike string) (rider string, err error) {
	err = c.Query("Bikes", "riderOf").InvokeInto(ctx, &rider, bike)
	return rider, err
}

func History(ctx context.Context, c *Cluster, rider string, before int64, limit int) (rides []Ride, err error) {
	err = c.Query("Bikes", "history").InvokeInto(ctx, &rides, rider, before, limit)
	return rides, err
}

func SecondsOn(ctx context.Context, c *Cluster, rider string, day int64) (seconds int64, err error) {
	err = c.PState("Bikes", "$$riders").SelectInto(ctx, &seconds, Key(rider, "days", day), NilToVal(0))
	return seconds, err
}

//go:build exercise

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

// Bikes was designed by a model that had read only the lessons and the task.
var Bikes = Module("Bikes", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*calls", HashBy("bike"))
	s := topologies.Stream("core")
	s.DeclarePState("$$bikes", MapSchema(String, FixedKeys{"ride": String, "rider": String}))
	s.DeclarePState("$$rides", MapSchema(String, FixedKeys{"ok": Bool, "rider": String, "start": Long}))
	s.DeclarePState("$$history", MapSchema(String, MapSchema(Long, FixedKeys{"bike": String, "start": Long}).Subindexed()))
	s.DeclarePState("$$days", MapSchema(String, MapSchema(Long, Long).Subindexed()))
	s.Source("*calls", Keys("*op", "*ride", "*bike", "*rider", "*at"),
		LocalSelect("$$bikes", Key("*bike", "ride")).Out("*current"),
		LocalSelect("$$rides", Key("*ride")).Out("*known"),
		If(ops.Eq("*op", "unlock"),
			If(ops.IsNil("*known"),
				ops.IsNil("*current").Out("*ok"),
				LocalTransform("$$rides", Key("*ride"), TermVal(M{"ok": "*ok", "rider": "*rider", "start": "*at"})),
				If("*ok",
					LocalTransform("$$bikes", Key("*bike"), TermVal(M{"ride": "*ride", "rider": "*rider"})),
				),
			).Else(
				ops.Get("*known", "ok").Out("*ok"),
			),
			AckReturn("*ok"),
		).Else(
			Let("*known").Out(Keys("*ok", "*rider", "*start")),
			Filter("*ok"),
			If(ops.Eq("*current", "*ride"),
				LocalTransform("$$bikes", Key("*bike"), None),
			),
			HashPartition("*rider"),
			LocalSelect("$$history", Key("*rider", "*at")).Out("*seen"),
			Filter(ops.IsNil("*seen")),
			LocalTransform("$$history", Key("*rider", "*at"), TermVal(M{"bike": "*bike", "start": "*start"})),
			Call(func(t int64) int64 { return t / 86400 }, "*at").Out("*day"),
			ops.Minus("*at", "*start").Out("*secs"),
			LocalTransform("$$days", Key("*rider", "*day"), NilToVal(0), Term(ops.Plus, "*secs")),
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
	rows, err := c.PState("Bikes", "$$history").Select(ctx, Key(rider), SortedMapRangeTo(before, RangeOptions{Max: limit}), All)
	if err != nil {
		return nil, err
	}
	var rides []Ride
	for i := len(rows) - 1; i >= 0; i-- {
		e := rows[i].([]any)
		m := e[1].(map[any]any)
		rides = append(rides, Ride{Bike: m["bike"].(string), Start: m["start"].(int64), End: e[0].(int64)})
	}
	return rides, nil
}

// SecondsOn returns the total duration of the rides that ended on a day.
func SecondsOn(ctx context.Context, c *Cluster, rider string, day int64) (int64, error) {
	v, err := c.PState("Bikes", "$$days").SelectOne(ctx, Key(rider, day))
	if err != nil {
		return 0, err
	}
	n, _ := v.(int64)
	return n, nil
}

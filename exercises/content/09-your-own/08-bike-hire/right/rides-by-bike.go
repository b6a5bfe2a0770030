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
	setup.DeclareDepot("*cmds", HashBy("bike"))
	s := topologies.Stream("core")
	s.DeclarePState("$$bikes", MapSchema(String, FixedKeys{"ride": String, "rider": String}))
	s.DeclarePState("$$rides", MapSchema(String, MapSchema(String, FixedKeys{"ok": Bool, "rider": String, "start": Long, "end": Long}).Subindexed()))
	s.DeclarePState("$$history", MapSchema(String, MapSchema(Long, FixedKeys{"bike": String, "start": Long, "end": Long}).Subindexed()))
	s.DeclarePState("$$days", MapSchema(String, MapSchema(Long, Long).Subindexed()))
	s.Source("*cmds", Keys("*op", "*ride", "*bike", "*rider", "*at"),
		LocalSelect("$$rides", Key("*bike", "*ride")).Out("*old"),
		LocalSelect("$$bikes", Key("*bike", "ride")).Out("*cur"),
		If(ops.Eq("*op", "unlock"),
			If("*old",
				AckReturn(ops.Get("*old", "ok")),
			).Else(
				ops.IsNil("*cur").Out("*ok"),
				LocalTransform("$$rides", Key("*bike", "*ride"), TermVal(M{"ok": "*ok", "rider": "*rider", "start": "*at"})),
				If("*ok", LocalTransform("$$bikes", Key("*bike"), TermVal(M{"ride": "*ride", "rider": "*rider"}))),
				AckReturn("*ok"),
			),
		).Else(
			If(ops.Eq("*cur", "*ride"),
				LocalTransform("$$bikes", Key("*bike"), None),
				LocalTransform("$$rides", Key("*bike", "*ride", "end"), TermVal("*at")),
			),
			LocalSelect("$$rides", Key("*bike", "*ride")).Out(KeysAs(M{"*who": "rider", "*start": "start", "*end": "end"})),
			Filter("*end"),
			//BILL
			HashPartition("*who"),
			LocalSelect("$$history", Key("*who", "*end")).Out("*seen"),
			Filter(ops.IsNil("*seen")),
			LocalTransform("$$history", Key("*who", "*end"), TermVal(M{"bike": "*bike", "start": "*start", "end": "*end"})),
			ops.Quot("*end", 86400).Out("*day"),
			ops.Minus("*end", "*start").Out("*secs"),
			LocalTransform("$$days", Key("*who", "*day"), NilToVal(0), Term(ops.Plus, "*secs")),
			//END
		),
	)
	//MORE
})

func Unlock(ctx context.Context, c *Cluster, ride, bike, rider string, at int64) (bool, error) {
	acks, err := c.Depot("Bikes", "*cmds").Append(ctx, M{"op": "unlock", "ride": ride, "bike": bike, "rider": rider, "at": at})
	if err != nil {
		return false, err
	}
	return acks["core"] == true, nil
}

func Return(ctx context.Context, c *Cluster, ride, bike string, at int64) error {
	_, err := c.Depot("Bikes", "*cmds").Append(ctx, M{"op": "return", "ride": ride, "bike": bike, "at": at})
	return err
}

func RiderOf(ctx context.Context, c *Cluster, bike string) (string, error) {
	v, err := c.PState("Bikes", "$$bikes").SelectOne(ctx, Key(bike, "rider"))
	s, _ := v.(string)
	return s, err
}

func History(ctx context.Context, c *Cluster, rider string, before int64, limit int) ([]Ride, error) {
	vs, err := c.PState("Bikes", "$$history").Select(ctx, Key(rider), SortedMapRangeTo(before, RangeOptions{Max: limit}), MapVals)
	if err != nil {
		return nil, err
	}
	var out []Ride
	for i := len(vs) - 1; i >= 0; i-- {
		m := vs[i].(map[any]any)
		out = append(out, Ride{m["bike"].(string), m["start"].(int64), m["end"].(int64)})
	}
	return out, nil
}

func SecondsOn(ctx context.Context, c *Cluster, rider string, day int64) (int64, error) {
	v, err := c.PState("Bikes", "$$days").SelectOne(ctx, Key(rider, day))
	n, _ := v.(int64)
	return n, err
}

//go:build exercise

package main

import (
	"context"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Auctions = Module("Auctions", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*items", HashBy("item"))
	setup.DeclareDepot("*bids", HashBy("item"))

	s := topologies.Stream("core")
	s.DeclarePState("$$ends", MapSchema(String, Long)) // in milliseconds
	s.DeclarePState("$$best", MapSchema(String, FixedKeys{"by": String, "cents": Long}))
	s.Source("*items", Keys("*item", "*minutes"),
		Let(ops.Plus(ops.NowMillis(), ops.Times("*minutes", 60_000))).Out("*end"),
		LocalTransform("$$ends", Key("*item"), Pred(ops.IsNil), TermVal("*end")),
	)
	s.Source("*bids", Keys("*item", "*by", "*cents"),
		LocalSelect("$$ends", Must("*item")).Out("*end"),
		Filter(ops.Lt(ops.NowMillis(), "*end")),
		LocalSelect("$$best", Key("*item", "cents"), NilToVal(0)).Out("*most"),
		Filter(ops.Gt("*cents", "*most")),
		LocalTransform("$$best", Key("*item"), TermVal(M{"by": "*by", "cents": "*cents"})),
	)

	topologies.Query("sold", In(), "*sold",
		AllPartition(),
		LocalSelect("$$ends", All).Out(Elems("*item", "*end")),
		Filter(ops.Ge(ops.NowMillis(), "*end")),
		LocalSelect("$$best", Must("*item", "by")).Out("*by"),
		OriginPartition(),
		CompoundOf(M{"*item": aggs.Last("*by")}).Out("*sold"),
	)
})

// Main auctions a bike: ramaworkshop run main.go
func Main(ctx context.Context) error {
	clock := StartSimTime() // a simulated clock that moves only when you call Advance
	defer clock.Close()
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Auctions, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	if _, err := c.Depot("Auctions", "*items").Append(ctx, M{"item": "bike", "minutes": 10}); err != nil {
		return err
	}
	for who, cents := range map[string]int{"alice": 500, "bob": 400} {
		if _, err := c.Depot("Auctions", "*bids").Append(ctx, M{"item": "bike", "by": who, "cents": cents}); err != nil {
			return err
		}
	}
	clock.Advance(12 * time.Minute)
	sold, err := c.Query("Auctions", "sold").Invoke(ctx)
	fmt.Println(Value(sold))
	return err
}

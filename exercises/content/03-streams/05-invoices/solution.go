//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Invoices = Module("Invoices", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*orders", HashBy("shop"))

	s := topologies.Stream("core")
	s.DeclarePState("$$numbers", MapSchema(String, Long))
	s.DeclarePState("$$orders", MapSchema(String, Long))
	s.Source("*orders", Keys("*shop", "*customer"),
		// Increment and read in one event, so that no other order gets the same number.
		LocalTransform("$$numbers", Key("*shop"), NilToVal(0), Term(ops.Inc)),
		LocalSelect("$$numbers", Key("*shop")).Out("*number"),
		AckReturn("*number"),
		HashPartition("*customer"),
		LocalTransform("$$orders", Key("*customer"), NilToVal(0), Term(ops.Inc)),
	)
})

// Main places three orders: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Invoices, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, shop := range []string{"north", "south", "north"} {
		acks, err := c.Depot("Invoices", "*orders").Append(ctx, M{"shop": shop, "customer": "alice"})
		if err != nil {
			return err
		}
		fmt.Println(shop, "issues invoice", acks["core"])
	}
	n, err := c.PState("Invoices", "$$orders").SelectOne(ctx, Key("alice"))
	fmt.Println("alice has ordered", n, "times")
	return err
}

//review:accept-file not-idempotent a later chapter teaches exact counts

//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Inventory = Module("Inventory", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*arrivals", HashBy("product"))
	setup.DeclareDepot("*orders", HashBy("product"))

	s := topologies.Stream("core")
	s.DeclarePState("$$stock", MapSchema(String, Long))
	s.DeclarePState("$$decisions", MapSchema(String, MapSchema(String, String).Subindexed())) // by product and ID
	s.DeclarePState("$$orders", MapSchema(String, SetSchema(String).Subindexed()))

	s.Source("*arrivals", Keys("*id", "*product", "*amount"),
		LocalSelect("$$decisions", Key("*product", "*id")).Out("*before"),
		If(ops.IsNil("*before"),
			LocalTransform("$$stock", Key("*product"), NilToVal(0), Term(ops.Plus, "*amount")),
			LocalTransform("$$decisions", Key("*product", "*id"), TermVal("arrived")),
		),
	)
	s.Source("*orders", Keys("*id", "*product", "*amount", "*by"),
		LocalSelect("$$decisions", Key("*product", "*id")).Out("*before"),
		If(ops.IsNil("*before"),
			LocalSelect("$$stock", Key("*product"), NilToVal(0)).Out("*left"),
			If(ops.Ge("*left", "*amount"),
				LocalTransform("$$stock", Key("*product"), Term(ops.Minus, "*amount")),
				LocalTransform("$$decisions", Key("*product", "*id"), TermVal("filled")),
			).Else(
				LocalTransform("$$decisions", Key("*product", "*id"), TermVal("refused")),
			),
		),
		// Use the stored decision, which an earlier attempt may have made.
		LocalSelect("$$decisions", Key("*product", "*id")).Out("*decision"),
		If(ops.Eq("*decision", "filled"),
			HashPartition("*by"),
			LocalTransform("$$orders", Key("*by"), NoneElem, TermVal("*id")),
		).Else(
			AckReturn("sold out"),
		),
	)
})

// Main sells tea until it runs out: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Inventory, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	_, err := c.Depot("Inventory", "*arrivals").Append(ctx, M{"id": "a1", "product": "tea", "amount": 10})
	if err != nil {
		return err
	}
	for _, id := range []string{"o1", "o2", "o3"} {
		acks, err := c.Depot("Inventory", "*orders").Append(ctx, M{"id": id, "product": "tea", "amount": 4, "by": "alice"})
		if err != nil {
			return err
		}
		fmt.Println(id, acks)
	}
	return nil
}

//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Connections = Module("Connections", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*opened", Random)
	setup.DeclareDepot("*closed", Random)

	s := topologies.Stream("count")
	s.DeclarePState("$$open", MapSchema(String, Long))
	s.Source("*opened", "*server",
		HashPartition("*server"),
		LocalTransform("$$open", Key("*server"), NilToVal(0), Term(ops.Inc)),
	)
	s.Source("*closed", "*server",
		HashPartition("*server"),
		LocalTransform("$$open", Key("*server"), NilToVal(0), Term(ops.Dec)),
	)
})

// Main opens three connections and closes one: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Connections, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for range 3 {
		if _, err := c.Depot("Connections", "*opened").Append(ctx, "web-1"); err != nil {
			return err
		}
	}
	if _, err := c.Depot("Connections", "*closed").Append(ctx, "web-1"); err != nil {
		return err
	}
	n, err := c.PState("Connections", "$$open").SelectOne(ctx, Key("web-1"))
	fmt.Println("web-1 has", n, "connections open")
	return err
}

//review:accept-file not-idempotent a later chapter teaches exact counts

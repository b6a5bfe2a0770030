//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Links = Module("Links", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*links", HashBy("code"))
	setup.DeclareDepot("*clicks", Random)

	// The client waits for a response, so this is a stream topology.
	s := topologies.Stream("core")
	s.DeclarePState("$$links", MapSchema(String, String))
	s.Source("*links", Keys("*code", "*url"),
		LocalSelect("$$links", Key("*code")).Out("*there"),
		If(ops.IsNil("*there"),
			LocalTransform("$$links", Key("*code"), TermVal("*url")),
		).Else(
			If(ops.NotEq("*there", "*url"), AckReturn("taken")),
		),
	)

	// Counts must be exact, and no client waits for them.
	mb := topologies.Microbatch("clicks")
	mb.DeclarePState("$$clicks", MapSchema(String, Long))
	mb.Source("*clicks", "%clicks",
		Invoke("%clicks").Out("*code"),
		HashPartition("*code"),
		LocalTransform("$$clicks", Key("*code"), NilToVal(0), Term(ops.Inc)),
	)
})

// Main creates a link and follows it twice: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Links, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, url := range []string{"https://go.dev", "https://go.com"} {
		acks, err := c.Depot("Links", "*links").Append(ctx, M{"code": "go", "url": url})
		if err != nil {
			return err
		}
		fmt.Println(url, acks)
	}
	for range 2 {
		if _, err := c.Depot("Links", "*clicks").Append(ctx, "go"); err != nil {
			return err
		}
	}
	if err := c.WaitForMicrobatch(ctx, "Links", "clicks", 2); err != nil {
		return err
	}
	n, err := c.PState("Links", "$$clicks").SelectOne(ctx, Key("go"))
	fmt.Println("clicks:", n)
	return err
}

//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Request books a seat, or cancels a booking.
type Request struct {
	Seat, User string
	Cancel     bool
}

// Booking is the Go form of a value of $$seats.
type Booking struct{ User, Code string }

// Rules states what must hold in every version of the module.
func Rules(c *Cluster) {
	c.Assume(func(r Request) bool { return r.Seat != "" && r.User != "" })
	c.Invariant("every booking has a code", func(s *invariant.State) error {
		for seat, b := range invariant.PState[map[string]Booking](s, "$$seats") {
			if b.Code == "" {
				return fmt.Errorf("%s has no code", seat)
			}
		}
		return nil
	})
	// Add your invariants here.
}

// Theater is correct. Do not change it.
var Theater = Module("Theater", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*requests", HashBy("seat"))

	mb := topologies.Microbatch("core")
	mb.DeclarePState("$$seats", MapSchema(String, FixedKeys{"user": String, "code": String}))
	mb.DeclarePState("$$codes", MapSchema(String, String)) // the seat of each valid code
	mb.Source("*requests", "%requests",
		Invoke("%requests").Out(Keys("*seat", "*user", "*cancel")),
		LocalSelect("$$seats", Key("*seat")).Out("*booking"),
		If("*cancel",
			Filter(ops.Eq(ops.Get("*booking", "user"), "*user")),
			LocalTransform("$$seats", Key("*seat"), None),
			ops.Get("*booking", "code").Out("*code"),
			HashPartition("*code"),
			LocalTransform("$$codes", Key("*code"), None),
		).Else(
			Filter(ops.IsNil("*booking")),
			ops.Str(ops.NewUUID()).Out("*code"),
			LocalTransform("$$seats", Key("*seat"), TermVal(M{"user": "*user", "code": "*code"})),
			HashPartition("*code"),
			LocalTransform("$$codes", Key("*code"), TermVal("*seat")),
		),
	)
})

// Main lets a review try your invariants: ramaworkshop review invariants
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Theater, Launch{Tasks: 4}); err != nil {
		return err
	}
	Rules(c)
	requests := []Request{{"A1", "alice", false}, {"A2", "bob", false}, {"A1", "alice", true}}
	for _, r := range requests {
		if _, err := c.Depot("Theater", "*requests").Append(ctx, r); err != nil {
			return err
		}
	}
	err := c.WaitForMicrobatch(ctx, "Theater", "core", len(requests))
	fmt.Println(c.PState("Theater", "$$seats").Select(ctx, Key("A2")))
	return err
}

package helpers_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func ExampleIDs() {
	ctx, c := context.Background(), NewCluster()
	defer c.Close()
	check(c.Launch(ctx, Module("Shop", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*orders", HashBy("user"))
		s := topologies.Stream("orders")
		ids := helpers.DeclareIDs("$$orderIDs", s)
		s.Source("*orders", "*order", ids.Next("*id"), AckReturn("*id"))
	}), Launch{Tasks: 1}))

	for range 2 {
		acks, err := c.Depot("Shop", "*orders").Append(ctx, M{"user": "alice"})
		check(err)
		fmt.Println(acks["orders"])
	}
	// Output:
	// 1
	// 2
}

func ExampleSets() {
	ctx, c := context.Background(), NewCluster()
	defer c.Close()
	check(c.Launch(ctx, Module("Shop", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*views", HashBy("user"))
		s := topologies.Stream("views")
		recent := helpers.DeclareBoundedSets("$$recent", s, String, String, 3)
		s.Source("*views", Keys("*user", "*product"),
			// Remove the product first, so that a product that is viewed again becomes the newest.
			recent.Remove("*user", "*product"),
			recent.Add("*user", "*product"),
		)
	}), Launch{Tasks: 4}))
	for _, product := range []string{"tea", "cup", "pot", "tea", "jam"} {
		_, err := c.Depot("Shop", "*views").Append(ctx, M{"user": "alice", "product": product})
		check(err)
	}

	recent := c.PState("Shop", "$$recent")
	var page struct {
		Elements []string
		Cursor   int64
	}
	for range 2 {
		check(recent.SelectInto(ctx, &page, helpers.Newest("alice", page.Cursor, 2)...))
		fmt.Println(page.Elements)
	}
	fmt.Println(recent.SelectOne(ctx, helpers.Has("alice", "cup")...))
	// Output:
	// [jam tea]
	// [pot]
	// false <nil>
}

func ExampleScheduler() {
	clock := StartSimTime()
	defer clock.Close()
	ctx, c := context.Background(), NewCluster()
	defer c.Close()
	check(c.Launch(ctx, Module("Shop", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*carts", HashBy("user"))
		s := topologies.Stream("carts")
		s.DeclarePState("$$abandoned", MapSchema(String, Long))
		timers := helpers.DeclareScheduler("$$timers", setup, s)
		// Use the user as the timer's ID, so that each change to a cart replaces that user's timer.
		s.Source("*carts", Keys("*user"), timers.Schedule("*user", ops.Plus(ops.NowMillis(), 60_000), "*user"))
		timers.Handle("*user", LocalTransform("$$abandoned", Key("*user"), TermVal(ops.NowMillis())))
	}), Launch{Tasks: 4}))

	for range 2 {
		_, err := c.Depot("Shop", "*carts").Append(ctx, M{"user": "alice"})
		check(err)
		clock.Advance(45 * time.Second)
	}
	fmt.Println(c.PState("Shop", "$$abandoned").SelectOne(ctx, Key("alice")))
	clock.Advance(time.Minute)
	fmt.Println(c.PState("Shop", "$$abandoned").SelectOne(ctx, Key("alice")))
	// Output:
	// <nil> <nil>
	// 105000 <nil>
}

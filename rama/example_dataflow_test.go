package rama_test

import (
	"context"
	"fmt"
	"log"

	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// LocalTransform writes to the partition of the current task.
func ExampleLocalTransform() {
	type Move struct{ User, City string }
	m := rama.Module("Users", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*moves", rama.HashBy("user"))
		s := topologies.Stream("s")
		s.DeclarePState("$$cities", rama.MapSchema(rama.String, rama.String))
		s.Source("*moves", rama.Keys("*user", "*city"),
			rama.LocalTransform("$$cities", rama.Key("*user"), rama.TermVal("*city")),
		)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	for _, record := range []Move{{"ann", "Oslo"}, {"ann", "Lima"}} {
		if _, err := c.Depot("Users", "*moves").Append(ctx, record); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(c.PState("Users", "$$cities").SelectOne(ctx, rama.Key("ann")))
	// Output: Lima <nil>
}

// No other event runs on the task between the read and the write, so the first claim wins.
func ExampleLocalSelect() {
	type Claim struct{ Seat, User string }
	m := rama.Module("Seats", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*claims", rama.HashBy("seat"))
		s := topologies.Stream("s")
		s.DeclarePState("$$owners", rama.MapSchema(rama.String, rama.String))
		s.Source("*claims", rama.Keys("*seat", "*user"),
			rama.LocalSelect("$$owners", rama.Key("*seat")).Out("*owner"),
			rama.If(ops.IsNil("*owner"),
				rama.LocalTransform("$$owners", rama.Key("*seat"), rama.TermVal("*user")),
			),
		)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	for _, record := range []Claim{{"1A", "ann"}, {"1A", "bob"}} {
		if _, err := c.Depot("Seats", "*claims").Append(ctx, record); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(c.PState("Seats", "$$owners").SelectOne(ctx, rama.Key("1A")))
	// Output: ann <nil>
}

// HashPartition moves to the task on which clients look for the key.
func ExampleHashPartition() {
	type User struct{ Name, Email string }
	m := rama.Module("Users", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*users", rama.HashBy("name"))
		s := topologies.Stream("s")
		s.DeclarePState("$$byEmail", rama.MapSchema(rama.String, rama.String))
		s.Source("*users", rama.Keys("*name", "*email"),
			rama.HashPartition("*email"),
			rama.LocalTransform("$$byEmail", rama.Key("*email"), rama.TermVal("*name")),
		)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	for _, record := range []User{{"ann", "a@example.com"}, {"bob", "b@example.com"}} {
		if _, err := c.Depot("Users", "*users").Append(ctx, record); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(c.PState("Users", "$$byEmail").SelectOne(ctx, rama.Key("b@example.com")))
	// Output: bob <nil>
}

// Each record starts on the task of its sensor, so the topology needs no partitioner.
func ExampleHashBy() {
	type Reading struct {
		Sensor  string
		Celsius int
	}
	m := rama.Module("Weather", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*readings", rama.HashBy("sensor"))
		s := topologies.Stream("s")
		s.DeclarePState("$$latest", rama.MapSchema(rama.String, rama.Long))
		s.Source("*readings", rama.Keys("*sensor", "*celsius"),
			rama.LocalTransform("$$latest", rama.Key("*sensor"), rama.TermVal("*celsius")),
		)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	for _, record := range []Reading{{"roof", 18}, {"cellar", 9}, {"roof", 21}} {
		if _, err := c.Depot("Weather", "*readings").Append(ctx, record); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(c.PState("Weather", "$$latest").SelectOne(ctx, rama.Key("roof")))
	// Output: 21 <nil>
}

// On handles the records of one Go type.
func ExampleOn() {
	type Join struct{ Name string }
	type Leave struct{ Name string }
	m := rama.Module("Room", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*events", rama.HashBy("name"))
		s := topologies.Stream("s")
		s.Source("*events", "*event", rama.SubSource("*event",
			rama.On(Join{}, rama.Keys("*name"), rama.AckReturn(ops.Str("Hello, ", "*name"))),
			rama.On(Leave{}, rama.Keys("*name"), rama.AckReturn(ops.Str("Goodbye, ", "*name"))),
		))
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Depot("Room", "*events").Append(ctx, Leave{"Ann"}))
	// Output: map[s:Goodbye, Ann] <nil>
}

// Keys binds each variable to the field of the same name.
func ExampleKeys() {
	type Item struct{ Price, Quantity int }
	m := rama.Module("Shop", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*items", rama.Random)
		s := topologies.Stream("s")
		s.Source("*items", rama.Keys("*price", "*quantity"), rama.AckReturn(ops.Times("*price", "*quantity")))
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Depot("Shop", "*items").Append(ctx, Item{Price: 4, Quantity: 3}))
	// Output: map[s:12] <nil>
}

func ExampleIf() {
	m := rama.Module("Parity", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*numbers", rama.Random)
		s := topologies.Stream("s")
		s.Source("*numbers", "*n",
			rama.If(ops.IsEven("*n"), rama.AckReturn("even")).Else(rama.AckReturn("odd")),
		)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Depot("Parity", "*numbers").Append(ctx, 7))
	// Output: map[s:odd] <nil>
}

// Out binds the result of a statement to a variable. The statements after it run once for each emitted value.
func ExampleExpr_Out() {
	m := rama.Module("Squares", func(setup *rama.Setup, topologies *rama.Topologies) {
		topologies.Query("sum", rama.In("*numbers"), "*sum",
			ops.Explode("*numbers").Out("*n"),
			ops.Times("*n", "*n").Out("*square"),
			rama.OriginPartition(),
			aggs.Sum("*square").Out("*sum"),
		)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Query("Squares", "sum").Invoke(ctx, []int{3, 4}))
	// Output: 25 <nil>
}

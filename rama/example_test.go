package rama_test

import (
	"context"
	"fmt"
	"log"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// declareGuestbook declares a module that stores each guest's name under a lowercase key. For example, appending "Ann"
// sets $$guests["ann"] to "Ann".
func declareGuestbook(setup *rama.Setup, topologies *rama.Topologies) {
	setup.DeclareDepot("*guests", rama.Random)
	s := topologies.Stream("sign")
	s.DeclarePState("$$guests", rama.MapSchema(rama.String, rama.String))
	s.Source("*guests", "*name",
		rama.Call(strings.ToLower, "*name").Out("*key"),
		rama.HashPartition("*key"),
		rama.LocalTransform("$$guests", rama.Key("*key"), rama.TermVal("*name")),
		rama.AckReturn(ops.Str("Welcome, ", "*name")),
	)
}

// launchGuestbook returns a cluster that runs the Guestbook module. The guestbook already contains "Ada".
func launchGuestbook(ctx context.Context) *rama.Cluster {
	c := rama.NewCluster()
	if err := c.Launch(ctx, rama.Module("Guestbook", declareGuestbook), rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	if _, err := c.Depot("Guestbook", "*guests").Append(ctx, "Ada"); err != nil {
		log.Fatal(err)
	}
	return c
}

func ExampleModule() {
	calculator := rama.Module("Calculator", func(_ *rama.Setup, topologies *rama.Topologies) {
		topologies.Query("sum", rama.In("*numbers"), "*sum",
			ops.Explode("*numbers").Out("*n"),
			rama.OriginPartition(),
			aggs.Sum("*n").Out("*sum"),
		)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, calculator, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Query("Calculator", "sum").Invoke(ctx, []int{1, 2, 3}))
	// Output: 6 <nil>
}

// Without options, the cluster keeps its data in memory. Pass OnDisk to store the data in a directory, or Seed to run a
// simulation.
func ExampleNewCluster() {
	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, rama.Module("Guestbook", declareGuestbook), rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Modules(ctx))
	// Output: [Guestbook] <nil>
}

// By default, Append waits until the stream topologies have processed the record, and returns their ack values.
func ExampleDepot_Append() {
	ctx := context.Background()
	c := launchGuestbook(ctx)
	defer c.Close()

	acks, err := c.Depot("Guestbook", "*guests").Append(ctx, "Grace")
	fmt.Println(acks["sign"], err)
	// Output: Welcome, Grace <nil>
}

// The first key of the path determines the partition that is read.
func ExamplePState_Select() {
	ctx := context.Background()
	c := launchGuestbook(ctx)
	defer c.Close()

	fmt.Println(c.PState("Guestbook", "$$guests").Select(ctx, rama.Key("ada")))
	// Output: [Ada] <nil>
}

// The callback receives the current value first, and then each change.
func ExamplePState_Proxy() {
	ctx := context.Background()
	c := launchGuestbook(ctx)
	defer c.Close()

	values := make(chan any, 2)
	proxy, err := c.PState("Guestbook", "$$guests").Proxy(ctx, []rama.Nav{rama.Key("ada")},
		func(current, _ any, _ rama.Diff) { values <- current })
	if err != nil {
		log.Fatal(err)
	}
	defer proxy.Close()
	fmt.Println(<-values)
	if _, err := c.Depot("Guestbook", "*guests").Append(ctx, "ADA"); err != nil {
		log.Fatal(err)
	}
	fmt.Println(<-values)
	// Output:
	// Ada
	// ADA
}

// An update replaces a module's code and keeps its data. This example adds a query.
func ExampleCluster_Update() {
	ctx := context.Background()
	c := launchGuestbook(ctx)
	defer c.Close()

	next := rama.Module("Guestbook", func(setup *rama.Setup, topologies *rama.Topologies) {
		declareGuestbook(setup, topologies)
		topologies.Query("count", rama.In(), "*count",
			rama.AllPartition(),
			rama.LocalSelect("$$guests", rama.MapKeys).Out("*key"),
			rama.OriginPartition(),
			aggs.Count().Out("*count"),
		)
	})
	if err := c.Update(ctx, next); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Query("Guestbook", "count").Invoke(ctx))
	// Output: 1 <nil>
}

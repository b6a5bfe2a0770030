package rama_test

import (
	"context"
	"fmt"
	"log"

	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Setup declares the depots of a module, and Topologies declares what processes them.
func ExampleSetup() {
	m := rama.Module("Echo", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*lines", rama.Random)
		topologies.Stream("echo").Source("*lines", "*line", rama.AckReturn("*line"))
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Depot("Echo", "*lines").Append(ctx, "hello"))
	// Output: map[echo:hello] <nil>
}

// The partitioner decides which task stores a record. With Disallow, only topologies can append.
func ExampleSetup_DeclareDepot() {
	m := rama.Module("Audit", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*requests", rama.Random)
		setup.DeclareDepot("*internal", rama.Disallow)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	for _, depot := range []string{"*requests", "*internal"} {
		_, err := c.Depot("Audit", depot).Append(ctx, "login")
		fmt.Println(depot, err == nil)
	}
	// Output:
	// *requests true
	// *internal false
}

// A query topology runs when a client invokes it.
func ExampleTopologies() {
	m := rama.Module("Calculator", func(setup *rama.Setup, topologies *rama.Topologies) {
		topologies.Query("double", rama.In("*n"), "*result",
			ops.Times("*n", 2).Out("*result"),
			rama.OriginPartition(),
		)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Query("Calculator", "double").Invoke(ctx, 21))
	// Output: 42 <nil>
}

// Only the topology that declares a PState can write to it.
func ExampleStreamTopology_DeclarePState() {
	m := rama.Module("Guests", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*names", rama.Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$seen", rama.MapSchema(rama.String, rama.Bool))
		s.Source("*names", "*name",
			rama.HashPartition("*name"),
			rama.LocalTransform("$$seen", rama.Key("*name"), rama.TermVal(true)),
		)
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	for _, record := range []string{"ann", "bob"} {
		if _, err := c.Depot("Guests", "*names").Append(ctx, record); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(c.PState("Guests", "$$seen").SelectOne(ctx, rama.Key("bob")))
	// Output: true <nil>
}

// Each topology that subscribes to a depot processes every record.
func ExampleStreamTopology_Source() {
	m := rama.Module("Numbers", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*numbers", rama.Random)
		topologies.Stream("next").Source("*numbers", "*n", rama.AckReturn(ops.Inc("*n")))
		topologies.Stream("previous").Source("*numbers", "*n", rama.AckReturn(ops.Dec("*n")))
	})

	ctx := context.Background()
	c := rama.NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, rama.Launch{Tasks: 4, Threads: 2}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(c.Depot("Numbers", "*numbers").Append(ctx, 5))
	// Output: map[next:6 previous:4] <nil>
}

// A depot client can be reused for any number of appends.
func ExampleCluster_Depot() {
	ctx := context.Background()
	c := launchGuestbook(ctx)
	defer c.Close()
	guests := c.Depot("Guestbook", "*guests")
	fmt.Println(guests.Append(ctx, "Ann"))
	fmt.Println(guests.Append(ctx, "Bob"))
	// Output:
	// map[sign:Welcome, Ann] <nil>
	// map[sign:Welcome, Bob] <nil>
}

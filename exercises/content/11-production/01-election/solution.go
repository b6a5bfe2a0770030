//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// After the partition, a replica wins an election. In which term?
var NewTerm = 3

// At that moment, how many replicas consider themselves the leader?
var Leaders = 2

// And how many entries in the partitioned replica's log come after its commit index?
var Uncommitted = 1

var Visits = Module("Visits", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*visits", HashBy(ops.Identity))
	s := topologies.Stream("core")
	s.DeclarePState("$$visitors", MapSchema(String, Bool))
	s.Source("*visits", "*who", LocalTransform("$$visitors", Key("*who"), TermVal(true)))
})

func Main(ctx context.Context) error {
	c := NewCluster(Seed(1), Faults("partition leader after write 2"))
	defer c.Close()
	if err := c.Launch(ctx, Visits, Launch{Tasks: 1, ReplicationFactor: 3}); err != nil {
		return err
	}
	for _, who := range []string{"alice", "bob", "carol"} {
		if _, err := c.Depot("Visits", "*visits").Append(ctx, who); err != nil {
			return err
		}
		fmt.Println(who, "is acknowledged")
	}
	return nil
}

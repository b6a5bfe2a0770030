//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Polls = Module("Polls", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*votes", HashBy("poll"))

	s := topologies.Stream("core")
	s.DeclarePState("$$counts", MapSchema(String, MapSchema(String, Long)))
	s.DeclarePState("$$choices", MapSchema(String, MapSchema(String, String).Subindexed()))
	s.DeclarePState("$$voters", MapSchema(String, SetSchema(String).Subindexed()))

	// A failed vote is retried later. AllAfter also retries the votes after it, so the latest vote wins.
	s.SourceWith(SourceOptions{Depot: "*votes", Retry: AllAfter}, Keys("*poll", "*by", "*choice"),
		LocalSelect("$$choices", Key("*poll", "*by")).Out("*before"),
		If("*before", LocalTransform("$$counts", Key("*poll", "*before"), Term(ops.Dec))),
		LocalTransform("$$counts", Key("*poll", "*choice"), NilToVal(0), Term(ops.Inc)),
		LocalTransform("$$choices", Key("*poll", "*by"), TermVal("*choice")),
		HashPartition("*by"),
		LocalTransform("$$voters", Key("*by"), NoneElem, TermVal("*poll")),
	)
})

// Main casts votes for three people: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Polls, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, v := range []M{
		{"poll": "lunch", "by": "alice", "choice": "soup"},
		{"poll": "lunch", "by": "bob", "choice": "soup"},
		{"poll": "lunch", "by": "alice", "choice": "pizza"},
	} {
		if _, err := c.Depot("Polls", "*votes").Append(ctx, v); err != nil {
			return err
		}
	}
	n, err := c.PState("Polls", "$$counts").SelectOne(ctx, Key("lunch"))
	fmt.Println(Value(n))
	return err
}

//go:build exercise

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Contest keeps the history of each lake's record. Its microbatch skips a repeated catch on the task of the catch's ID.
var Contest = Module("Contest", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*catches", Random)

	s := topologies.Stream("scales")
	s.DeclarePState("$$history", MapSchema(String, MapSchema(Long, String).Subindexed())) // lake, grams, catch
	s.Source("*catches", Keys("*catch", "*lake", "*grams"),
		HashPartition("*lake"),
		LocalSelect("$$history", Key("*lake"), SortedMapRangeFrom("*grams", RangeOptions{Max: 1})).Out("*rivals"),
		If(ops.IsEmpty("*rivals"), LocalTransform("$$history", Key("*lake", "*grams"), TermVal("*catch"))),
		LocalSelect("$$history", Key("*lake", "*grams")).Out("*holder"),
		AckReturn(ops.Eq("*holder", "*catch")),
	)

	mb := topologies.Microbatch("prizes")
	mb.DeclarePState("$$seen", MapSchema(String, Bool))
	mb.DeclarePState("$$totals", MapSchema(String, Long))
	mb.Source("*catches", "%catches",
		Invoke("%catches").Out(Keys("*catch", "*angler", "*grams")),
		HashPartition("*catch"),
		LocalSelect("$$seen", Key("*catch"), Pred(ops.IsNil)),
		LocalTransform("$$seen", Key("*catch"), TermVal(true)),
		HashPartition("*angler"),
		Compound("$$totals", M{"*angler": aggs.Sum("*grams")}),
	)
})

func Weigh(ctx context.Context, c *Cluster, catch, lake, angler string, grams int64) (bool, error) {
	entry := M{"catch": catch, "lake": lake, "angler": angler, "grams": grams}
	acks, err := c.Depot("Contest", "*catches").Append(ctx, entry)
	if err != nil {
		return false, err
	}
	return acks["scales"] == true, nil
}

func Heaviest(ctx context.Context, c *Cluster, lake string) (int64, error) {
	var last []int64
	err := c.PState("Contest", "$$history").SelectAllInto(ctx, &last,
		Key(lake), SortedMapRangeToEnd(1), MapKeys)
	if err != nil || len(last) == 0 {
		return 0, err
	}
	return last[0], nil
}

func Total(ctx context.Context, c *Cluster, angler string) (grams int64, err error) {
	err = c.PState("Contest", "$$totals").SelectInto(ctx, &grams, Key(angler), NilToVal(0))
	return grams, err
}

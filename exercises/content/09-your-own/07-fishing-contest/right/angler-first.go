//go:build exercise

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Catch struct {
	ID, Lake, Angler string
	Grams            int64
}

// Contest counts a catch on the angler's task, and then stores every decision on the lake's task. It returns no ack.
var Contest = Module("Contest", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*catches", HashBy("angler"))

	s := topologies.Stream("core")
	s.DeclarePState("$$anglers", MapSchema(String, FixedKeys{"total": Long, "ids": SetSchema(String).Subindexed()}))
	s.DeclarePState("$$records", MapSchema(String, Long))
	s.DeclarePState("$$decisions", MapSchema(String, String)) // by catch, on the task of its lake
	s.Source("*catches", Keys("*id", "*lake", "*angler", "*grams"),
		LocalSelect("$$anglers", Key("*angler", "ids"), View(ops.Contains, "*id")).Out("*counted"),
		If(ops.Eq("*counted", false),
			LocalTransform("$$anglers", Key("*angler", "ids"), NoneElem, TermVal("*id")),
			Compound("$$anglers", M{"*angler": M{"total": aggs.Sum("*grams")}}),
		),

		HashPartition("*lake"),
		LocalSelect("$$decisions", Key("*id")).Out("*decision"),
		Filter(ops.IsNil("*decision")),
		LocalSelect("$$records", Key("*lake"), NilToVal(0)).Out("*record"),
		IfExpr(ops.Gt("*grams", "*record"), "record", "no record").Out("*decision"),
		LocalTransform("$$decisions", Key("*id"), TermVal("*decision")),
		Compound("$$records", M{"*lake": aggs.Max("*grams")}),
	)
})

func Weigh(ctx context.Context, c *Cluster, catch, lake, angler string, grams int64) (bool, error) {
	if _, err := c.Depot("Contest", "*catches").Append(ctx, Catch{catch, lake, angler, grams}); err != nil {
		return false, err
	}
	decision, err := c.PState("Contest", "$$decisions").PKey(lake).SelectOne(ctx, Key(catch))
	return decision == "record", err
}

func Heaviest(ctx context.Context, c *Cluster, lake string) (grams int64, err error) {
	err = c.PState("Contest", "$$records").SelectInto(ctx, &grams, Key(lake), NilToVal(0))
	return grams, err
}

func Total(ctx context.Context, c *Cluster, angler string) (grams int64, err error) {
	err = c.PState("Contest", "$$anglers").SelectInto(ctx, &grams, Key(angler, "total"), NilToVal(0))
	return grams, err
}

//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Parcel is a parcel that a customer has dropped off.
type Parcel struct{ ID, Town string }

// Parcels sends one van per microbatch, carrying all the parcels that have arrived.
var Parcels = Module("Parcels", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*parcels", HashBy("id"))

	mb := topologies.Microbatch("vans")
	mb.DeclarePState("$$vans", MapSchema(Long, FixedKeys{"leftAtMillis": Long, "parcels": Long}), Global)
	mb.DeclarePState("$$parcels", MapSchema(String, Long))
	mb.Source("*parcels", "%parcels",
		ops.CurrentMicrobatchID().Out("*van"),
		LocalTransform("$$vans", Key("*van"), TermVal(M{"leftAtMillis": ops.NowMillis()})),
		Batch(
			Invoke("%parcels").Out(Keys("*id")),
			LocalTransform("$$parcels", Key("*id"), TermVal(ops.CurrentMicrobatchID())),
			GlobalPartition(),
			aggs.Count().Out("*n"),
			LocalTransform("$$vans", Key(ops.CurrentMicrobatchID()), TermVal(M{"leftAtMillis": ops.NowMillis(), "parcels": "*n"})),
		),
	)
})

// The possible answers for WithoutParcels.
const (
	NotAnswered = ""
	NoVan       = "nothing: no van leaves without parcels"
	EmptyVans   = "it gets an empty van from time to time"
	Fails       = "nothing: a microbatch without parcels fails"
)

// No parcels arrive for ten minutes. What happens to $$vans?
var WithoutParcels = EmptyVans

// Main sends three vans and prints their parcel counts: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Parcels, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	brought := 0
	for _, load := range [][]string{{"shoes", "books", "lamp"}, {"piano"}, {"tea", "cups"}} {
		if err := c.PauseMicrobatch(ctx, "Parcels", "vans"); err != nil { // put the whole load in one microbatch
			return err
		}
		for _, id := range load {
			if _, err := c.Depot("Parcels", "*parcels").Append(ctx, Parcel{id, "Bergen"}); err != nil {
				return err
			}
			brought++
		}
		if err := c.ResumeMicrobatch(ctx, "Parcels", "vans"); err != nil {
			return err
		}
		if err := c.WaitForMicrobatch(ctx, "Parcels", "vans", brought); err != nil {
			return err
		}
		van, err := c.PState("Parcels", "$$parcels").SelectOne(ctx, Key(load[0]))
		if err != nil {
			return err
		}
		parcels, err := c.PState("Parcels", "$$vans").SelectOne(ctx, Key(van, "parcels"))
		if err != nil {
			return err
		}
		fmt.Println(load, "went with van", van, "which carries", parcels, "parcels")
	}
	return nil
}

//go:build exercise

// note: grows-with-data
package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// A microbatch topology processes each message exactly once. Each message gets a sequence number.
var Chat = Module("Chat", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*joins", HashBy("room"))
	setup.DeclareDepot("*messages", HashBy("room"))

	mb := topologies.Microbatch("all")
	mb.DeclarePState("$$rooms", MapSchema(String, FixedKeys{
		"people": SetSchema(String), "ids": SetSchema(String), "texts": ListSchema(String),
	}))
	mb.Source("*joins", "%joins",
		Invoke("%joins").Out(Keys("*who", "*room")),
		Compound("$$rooms", M{"*room": M{"people": aggs.SetAgg("*who")}}),
	)
	mb.Source("*messages", "%messages",
		Invoke("%messages").Out(Keys("*room", "*id", "*text")),
		LocalSelect("$$rooms", Key("*room", "ids")).Out("*ids"),
		Filter(ops.Not(ops.Contains("*ids", "*id"))),
		Compound("$$rooms", M{"*room": M{"ids": aggs.SetAgg("*id"), "texts": aggs.VecAgg("*text")}}),
	)

	topologies.Query("room", In("*room"), "*texts",
		HashPartition("*room"),
		LocalSelect("$$rooms", Key("*room", "texts"), All).Out("*text"),
		OriginPartition(),
		aggs.VecAgg("*text").Out("*texts"),
	)
	// Every task scans its own rooms.
	topologies.Query("overview", In("*who"), "*last",
		AllPartition(),
		LocalSelect("$$rooms", All).Out(Elems("*room", "*all")),
		Filter(ops.Contains(ops.Get("*all", "people"), "*who")),
		Let(ops.Last(ops.Get("*all", "texts"))).Out("*text"),
		Filter(ops.NotNil("*text")),
		OriginPartition(),
		CompoundOf(M{"*room": aggs.Last("*text")}).Out("*last"),
	)
})

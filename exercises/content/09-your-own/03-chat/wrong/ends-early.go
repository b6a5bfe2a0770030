//go:build exercise

// finding: out-of-step

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// A retry stops when it finds the first attempt's write, and never updates the room's members.
var Chat = Module("Chat", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*joins", Random)
	setup.DeclareDepot("*messages", HashBy("room"))

	s := topologies.Stream("core")
	s.DeclarePState("$$people", MapSchema(String, SetSchema(String).Subindexed())) // by room
	s.DeclarePState("$$seen", MapSchema(String, SetSchema(String).Subindexed()))
	s.DeclarePState("$$texts", MapSchema(String, ListSchema(String).Subindexed()))
	s.DeclarePState("$$last", MapSchema(String, MapSchema(String, String))) // by person

	s.Source("*joins", Keys("*who", "*room"),
		HashPartition("*room"),
		LocalTransform("$$people", Key("*room"), NoneElem, TermVal("*who")),
		LocalSelect("$$texts", Key("*room"), Last).Out("*text"),
		HashPartition("*who"),
		LocalTransform("$$last", Key("*who", "*room"), TermVal("*text")),
	)
	s.Source("*messages", Keys("*room", "*id", "*text"),
		LocalSelect("$$seen", Key("*room"), View(ops.Contains, "*id")).Out("*known"),
		Filter(ops.Not("*known")),
		LocalTransform("$$seen", Key("*room"), NoneElem, TermVal("*id")),
		LocalTransform("$$texts", Key("*room"), AfterElem, TermVal("*text")),
		LocalSelect("$$people", Key("*room"), All).Out("*who"),
		HashPartition("*who"),
		LocalTransform("$$last", Key("*who", "*room"), TermVal("*text")),
	)

	topologies.Query("room", In("*room"), "*texts",
		HashPartition("*room"),
		LocalSelect("$$texts", Key("*room"), Subselect(All)).Out("*texts"),
		OriginPartition(),
	)
	topologies.Query("overview", In("*who"), "*last",
		HashPartition("*who"),
		LocalSelect("$$last", Key("*who")).Out("*last"),
		OriginPartition(),
	)
})

//go:build exercise

// finding: long-room
package main

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Chat = Module("Chat", func(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*joins", HashBy("who"))
	setup.DeclareDepot("*messages", HashBy("room"))
	s := t.Stream("core")
	s.DeclarePState("$$rooms", MapSchema(String, SetSchema(String).Subindexed()))
	s.DeclarePState("$$log", MapSchema(String, MapSchema(String, FixedKeys{"id": String, "text": String}).Subindexed()))
	s.DeclarePState("$$ids", MapSchema(String, SetSchema(String).Subindexed()))
	s.Source("*joins", Keys("*who", "*room"),
		LocalTransform("$$rooms", Key("*who"), NoneElem, TermVal("*room")),
	)
	s.Source("*messages", Keys("*room", "*id", "*text"),
		LocalSelect("$$ids", Key("*room"), NotSelected(SetElem("*id")), View(ops.Count)).Out("*count"),
		LocalTransform("$$ids", Key("*room"), NoneElem, TermVal("*id")),
		Call(func(n int) string { return fmt.Sprintf("%03d", n) }, "*count").Out("*next"),
		LocalTransform("$$log", Key("*room", "*next"), TermVal(M{"id": "*id", "text": "*text"})),
	)
	t.Query("room", In("*room"), "*texts",
		HashPartition("*room"),
		LocalSelect("$$log", Key("*room"), Subselect(MapVals, Key("text"))).Out("*texts"),
		OriginPartition(),
	)
	t.Query("overview", In("*who"), "*overview",
		HashPartition("*who"),
		LocalSelect("$$rooms", Key("*who"), All).Out("*room"),
		HashPartition("*room"),
		LocalSelect("$$log", Key("*room"), SortedMapRangeToEnd(1), MapVals, Key("text")).Out("*text"),
		OriginPartition(),
		aggs.MapAgg("*room", "*text").Out("*overview"),
	)
})

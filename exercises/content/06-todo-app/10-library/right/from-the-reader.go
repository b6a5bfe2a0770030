//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type (
	Borrow struct{ Book, Reader string }
	Return struct{ Book, Reader string }
)

// Commands start on the reader's task, hop to the book's task for the decision, and hop back.
var Library = Module("Library", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*desk", HashBy("reader"))

	s := topologies.Stream("core")
	s.DeclarePState("$$books", MapSchema(String, String))
	s.DeclarePState("$$readers", MapSchema(String, SetSchema(String).Subindexed()))
	s.Source("*desk", "*command", SubSource("*command",
		On(Borrow{}, Keys("*book", "*reader"),
			HashPartition("*book"),
			LocalTransform("$$books", Key("*book"), Pred(ops.IsNil), TermVal("*reader")),
			LocalSelect("$$books", Key("*book")).Out("*has"),
			If(ops.Eq("*has", "*reader"),
				HashPartition("*reader"),
				LocalTransform("$$readers", Key("*reader"), NoneElem, TermVal("*book")),
			).Else(
				AckReturn("lent"),
			),
		),
		On(Return{}, Keys("*book", "*reader"),
			HashPartition("*book"),
			LocalTransform("$$books", Key("*book"), PredEq("*reader"), None),
			HashPartition("*reader"),
			LocalTransform("$$readers", Key("*reader"), SetElem("*book"), None),
		),
	))
})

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

// Commands start on any task and hop to the book's task first. The module assumes that names are not empty.
var Library = Module("Library", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*desk", Random)

	s := topologies.Stream("desk")
	s.DeclarePState("$$books", MapSchema(String, String))
	s.DeclarePState("$$readers", MapSchema(String, SetSchema(String).Subindexed()))

	s.Source("*desk", Keys("*book", "*reader").As("*command"),
		HashPartition("*book"),
		LocalSelect("$$books", Key("*book")).Out("*has"),
		Cond(
			Case(ops.Eq(ops.TypeName("*command"), "Return"),
				If(ops.Eq("*has", "*reader"), LocalTransform("$$books", Key("*book"), None)),
				HashPartition("*reader"),
				LocalTransform("$$readers", Key("*reader"), SetElem("*book"), None),
			),
			Case(Or(ops.IsNil("*has"), ops.Eq("*has", "*reader")),
				LocalTransform("$$books", Key("*book"), TermVal("*reader")),
				HashPartition("*reader"),
				LocalTransform("$$readers", Key("*reader"), NoneElem, TermVal("*book")),
			),
			Default(AckReturn("lent")),
		),
	)
})

//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// This version adds up the transfers of each microbatch before it writes.
var Bank = Module("Bank", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*transfers", Random)
	mb := topologies.Microbatch("book")
	mb.DeclarePState("$$balances", MapSchema(String, Long))
	mb.DeclarePState("$$moved", Long, Global, InitialValue(0))
	mb.Source("*transfers", "%transfers",
		Batch(
			Invoke("%transfers").Out(Keys("*from", "*cents")),
			HashPartition("*from"),
			Compound("$$balances", M{"*from": aggs.Sum(ops.Minus(0, "*cents"))}),
		),
		Batch(
			Invoke("%transfers").Out(Keys("*to", "*cents")),
			HashPartition("*to"),
			Compound("$$balances", M{"*to": aggs.Sum("*cents")}),
		),
		Batch(
			Invoke("%transfers").Out(Keys("*cents")),
			GlobalPartition(),
			aggs.Sum("*cents").Out("*sum"),
			LocalTransform("$$moved", Term(ops.Plus, "*sum")),
		),
	)
})

//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Inventory = Module("Inventory", func(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*arrivals", HashBy("product"))
	setup.DeclareDepot("*orders", HashBy("product"))
	setup.DeclareDepot("*filled", Disallow)
	s := t.Stream("core")
	s.DeclarePState("$$stock", MapSchema(String, Long))
	s.DeclarePState("$$ledger", MapSchema(String, MapSchema(String, Long).Subindexed()))
	s.Source("*arrivals", Keys("*id", "*product", "*amount"),
		LocalSelect("$$ledger", Key("*product", "*id"), Pred(ops.IsNil)),
		LocalTransform("$$ledger", Key("*product", "*id"), TermVal("*amount")),
		LocalTransform("$$stock", Key("*product"), NilToVal(0), Term(ops.Plus, "*amount")),
	)
	s.Source("*orders", Keys("*id", "*product", "*amount", "*by"),
		LocalSelect("$$ledger", Key("*product", "*id")).Out("*earlier"),
		If(ops.IsNil("*earlier"),
			LocalSelect("$$stock", Key("*product"), NilToVal(0)).Out("*have"),
			IfExpr(ops.Ge("*have", "*amount"), ops.Minus(0, "*amount"), 0).Out("*change"),
			LocalTransform("$$ledger", Key("*product", "*id"), TermVal("*change")),
			If(ops.Lt("*change", 0), LocalTransform("$$stock", Key("*product"), Term(ops.Plus, "*change"))),
		).Else(Let("*earlier").Out("*change")),
		If(ops.Eq("*change", 0),
			AckReturn("sold out"),
		).Else(
			HashPartition("*by"),
			DepotAppend("*filled", L{"*by", "*id"}),
		),
	)
	mb := t.Microbatch("customers")
	mb.DeclarePState("$$orders", MapSchema(String, SetSchema(String).Subindexed()))
	mb.Source("*filled", "%filled",
		Invoke("%filled").Out(Elems("*by", "*id")),
		LocalTransform("$$orders", Key("*by"), NoneElem, TermVal("*id")),
	)
})

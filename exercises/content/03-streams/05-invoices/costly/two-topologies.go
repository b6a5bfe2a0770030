//go:build exercise

// note: hot-task
package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// One topology assigns the invoice numbers of all shops on a single task. Another counts each customer's orders.
var Invoices = Module("Invoices", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*orders", Random)

	n := topologies.Stream("numbers")
	n.DeclarePState("$$last", MapSchema(String, Long))
	n.Source("*orders", Keys("*shop"),
		GlobalPartition(),
		LocalSelect("$$last", Key("*shop"), NilToVal(0)).Out("*last"),
		LocalTransform("$$last", Key("*shop"), TermVal(ops.Inc("*last"))),
		AckReturn(ops.Inc("*last")),
	)

	c := topologies.Stream("customers")
	c.DeclarePState("$$orders", MapSchema(String, Long))
	c.Source("*orders", Keys("*customer"),
		HashPartition("*customer"),
		LocalTransform("$$orders", Key("*customer"), NilToVal(0), Term(ops.Inc)),
	)
})

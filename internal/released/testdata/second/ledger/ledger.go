// Package ledger is the module that write/cluster.sh deploys. The cluster stores this source and runs it after a restart.
package ledger

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

// Ledger processes payments. Neither topology is idempotent, so a record that is processed twice changes the result.
var Ledger = Module("Ledger", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*payments", HashBy("from"))

	history := topologies.Stream("history")
	history.DeclarePState("$$sent", MapSchema(String, List))
	history.Source("*payments", Keys("*from", "*amount"),
		LocalTransform("$$sent", Key("*from"), NilToVal(L{}), AfterElem, TermVal("*amount")),
	)

	totals := topologies.Microbatch("totals")
	totals.DeclarePState("$$received", MapSchema(String, Long))
	totals.Source("*payments", "%payments",
		Invoke("%payments").Out(Keys("*to", "*amount")),
		HashPartition("*to"),
		Compound("$$received", M{"*to": aggs.Sum("*amount")}),
	)

	topologies.Query("total", In(), "*total",
		AllPartition(),
		LocalSelect("$$received", MapVals).Out("*amount"),
		OriginPartition(),
		aggs.Sum("*amount").Out("*total"),
	)
})

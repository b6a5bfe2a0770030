//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Visits stores the time of each person's latest visit.
var Visits = Module("Visits", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*visits", Random)
	s := topologies.Stream("core")
	s.DeclarePState("$$visits", MapSchema(String, Long))
	s.Source("*visits", "*who",
		HashPartition("*who"),
		LocalTransform("$$visits", Key("*who"), TermVal(ops.NowMillis())),
	)
})

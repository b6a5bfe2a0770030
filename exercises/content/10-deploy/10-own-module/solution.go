//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Visits counts each person's visits.
var Visits = Module("Visits", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*visits", Random)
	s := topologies.Stream("core")
	s.DeclarePState("$$visits", MapSchema(String, Long))
	s.Source("*visits", "*who",
		HashPartition("*who"),
		LocalTransform("$$visits", Key("*who"), NilToVal(0), Term(ops.Inc)),
	)
})

//review:accept-file not-idempotent approximate counts are enough to try a deployment

//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Count opens and closes separately; the difference is the number of open connections.
var Connections = Module("Connections", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*closed", Random)
	setup.DeclareDepot("*opened", Random)

	s := topologies.Stream("connections")
	s.DeclarePState("$$began", MapSchema(String, Long))
	s.DeclarePState("$$ended", MapSchema(String, Long))
	s.DeclarePState("$$open", MapSchema(String, Long))
	for depot, counts := range map[string]string{"*opened": "$$began", "*closed": "$$ended"} {
		s.Source(depot, "*server",
			HashPartition("*server"),
			LocalTransform(counts, Key("*server"), NilToVal(0), Term(ops.Inc)),
			LocalSelect("$$began", Key("*server"), NilToVal(0)).Out("*began"),
			LocalSelect("$$ended", Key("*server"), NilToVal(0)).Out("*ended"),
			LocalTransform("$$open", Key("*server"), TermVal(ops.Minus("*began", "*ended"))),
		)
	}
})

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Item struct{ K1, K2 string }

func byUser(user string) []Nav { return Path(Key("user")) }

// StreamModule has one mistake of each kind that causes a warning.
var StreamModule = Module("StreamModule", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*depot", Random)
	setup.DeclareDepot("*other", HashBy("*user"))
	s := topologies.Stream("core")
	s.DeclarePState("$$counts", MapSchema(String, Long))
	s.DeclarePState("$$sizes", MapSchema(String, Long))
	s.DeclarePState("$$accepted", MapSchema(String, Long))
	s.DeclarePState("$$users", MapSchema(String, FixedKeys{"name": String}))
	s.Source("*depot", Keys("*k1", "*k2", "*k3"),
		HashPartition("*k1"),
		LocalTransform("$$counts", Key("k1"), TermVal(1)),
		LocalTransform("$$sizes", Key("*k1"), TermVal(ops.Count("*k1"))),
		//review:accept differs-from-rama this module stays here
		LocalTransform("$$accepted", Key("*k1"), TermVal(ops.Count("*k1"))),
		LocalSelect("$$users", Key("*k1", "nmae")).Out("*name"),
		HashPartition("*k2"),
		LocalSelect("$$sizes", Key("*k1")).Out("*size"),
	)
})

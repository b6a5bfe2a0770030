//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Blog = Module("Blog", accounts)

// accounts decides each request on the task of its user, after it has tried to lease the name.
func accounts(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*renames", HashBy("user"))

	s := topologies.Stream("accounts")
	s.DeclarePState("$$claims", MapSchema(String, MapSchema(String, String)))
	s.DeclarePState("$$users", MapSchema(String, FixedKeys{"name": String, "claim": String}))
	s.DeclarePState("$$outcomes", MapSchema(String,
		MapSchema(String, FixedKeys{"answer": String, "name": String, "claim": String}).Subindexed()))

	s.Source("*renames", Keys("*id", "*user", "*name"),
		LocalSelect("$$outcomes", Key("*user", "*id")).Out("*earlier"),
		If(ops.IsNil("*earlier"),
			HashPartition("*name"),
			LocalSelect("$$claims", Key("*name"), Subselect(MapVals), View(ops.First)).Out("*owner"),
			Or(ops.IsNil("*owner"), ops.Eq("*owner", "*user")).Out("*leased"),
			If("*leased", LocalTransform("$$claims", Key("*name", "*id"), TermVal("*user"))),
			HashPartition("*user"),
			LocalSelect("$$outcomes", Key("*user", "*id")).Out("*meanwhile"),
			If(And(ops.IsNil("*meanwhile"), "*leased"),
				LocalSelect("$$users", Key("*user"), NilToVal(M{})).Out("*old"),
				LocalTransform("$$outcomes", Key("*user", "*id"), TermVal(ops.Assoc("*old", "answer", "ok"))),
				LocalTransform("$$users", Key("*user"), TermVal(M{"name": "*name", "claim": "*id"})),
			),
			LocalTransform("$$outcomes", Key("*user", "*id"), Pred(ops.IsNil), TermVal(M{"answer": "taken"})),
		),
		LocalSelect("$$outcomes", Key("*user", "*id")).Out("*outcome"),
		AckReturn(ops.Get("*outcome", "answer")),
		LocalSelect("$$users", Key("*user", "claim")).Out("*current"),
		// Release this request's lease and the one that it replaced, unless it is in use.
		ops.Explode(L{M{"name": "*name", "claim": "*id"}, "*outcome"}).Out("*lease"),
		ops.Get("*lease", "claim").Out("*claim"),
		Filter(And("*claim", ops.NotEq("*claim", "*current"))),
		HashPartition(ops.Get("*lease", "name")),
		LocalTransform("$$claims", Key(ops.Get("*lease", "name"), "*claim"), None),
	)

	topologies.Query("nameOf", In("*user"), "*name",
		HashPartition("*user"),
		LocalSelect("$$users", Key("*user", "name")).Out("*name"),
		OriginPartition(),
	)
	topologies.Query("ownerOf", In("*name"), "*user",
		HashPartition("*name"),
		LocalSelect("$$claims", Key("*name"), Subselect(MapVals), View(ops.First)).Out("*user"),
		OriginPartition(),
	)
}

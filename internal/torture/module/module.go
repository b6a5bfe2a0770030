// Package module defines the Rama module that package torture deploys for the workloads "bank", "set", "register" and
// "bulk".
package module

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Torture has one depot and one topology for each workload.
var Torture = Module("Torture", func(setup *Setup, topologies *Topologies) {
	// A transfer is not idempotent, so the totals are correct only if the microbatch processes it exactly once.
	setup.DeclareDepot("*transfers", HashBy("from"))
	bank := topologies.Microbatch("bank")
	bank.DeclarePState("$$accounts", MapSchema(String, FixedKeys{"sent": Long, "received": Long}))
	bank.Source("*transfers", "%transfers",
		Invoke("%transfers").Out(Keys("*from", "*to", "*amount")),
		LocalTransform("$$accounts", Key("*from", "sent"), NilToVal(0), Term(ops.Plus, "*amount")),
		HashPartition("*to"),
		LocalTransform("$$accounts", Key("*to", "received"), NilToVal(0), Term(ops.Plus, "*amount")),
	)

	// The depot is partitioned by element, whereas $$sets is partitioned by key. Most records therefore cause a hop to
	// another task.
	setup.DeclareDepot("*elements", HashBy("element"))
	set := topologies.Stream("set")
	set.DeclarePState("$$sets", MapSchema(String, SetSchema(Long)))
	set.Source("*elements", Keys("*key", "*element"),
		HashPartition("*key"),
		LocalTransform("$$sets", Key("*key"), NoneElem, TermVal("*element")),
	)

	// A retried write must not overwrite a newer value. The topology therefore keeps all past values in $$written, and
	// skips any value that it has seen. This works because every write has a unique value.
	setup.DeclareDepot("*writes", HashBy("key"))
	register := topologies.Stream("register")
	register.DeclarePState("$$registers", MapSchema(String, Long))
	register.DeclarePState("$$written", MapSchema(Long, Bool))
	register.Source("*writes", Keys("*key", "*value"),
		LocalSelect("$$written", Key("*value")).Out("*written"),
		Filter(ops.IsNil("*written")),
		LocalTransform("$$written", Key("*value"), TermVal(true)),
		LocalTransform("$$registers", Key("*key"), TermVal("*value")),
	)

	// The bulk topology tests events that make many writes: each record updates the first *rows keys of $$rows. Reusing
	// these keys keeps $$rows bounded, and ops.Max makes the updates idempotent.
	setup.DeclareDepot("*bulk", HashBy("key"))
	bulk := topologies.Stream("bulk")
	bulk.DeclarePState("$$bulk", MapSchema(String, SetSchema(Long)))
	bulk.DeclarePState("$$rows", MapSchema(Long, Long))
	bulk.Source("*bulk", Keys("*key", "*element", "*rows"),
		LocalTransform("$$bulk", Key("*key"), NoneElem, TermVal("*element")),
		ops.Range(0, "*rows").Out("*row"),
		LocalTransform("$$rows", Key("*row"), NilToVal(0), Term(ops.Max, "*element")),
	)
})

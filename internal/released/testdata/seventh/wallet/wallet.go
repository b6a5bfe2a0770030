// Package wallet has the versions of a module whose correctness depends on the marks of a migration, on the lineage of
// its PStates and on the list of its past migrations. The data in the parent directory went through Dollars, Widened
// and Stuck.
package wallet

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Dollars stores amounts, and counts its records.
var Dollars = wallet(version{count: "first"})

// Widened runs a migration of $$count that changes nothing.
var Widened = wallet(version{count: "first", widen: true})

// Stuck has stopped counting, and cannot convert the amount 7.
var Stuck = wallet(version{toCents: func(dollars int) int {
	if dollars == 7 {
		panic("amount 7")
	}
	return toCents(dollars)
}})

// Cents resumes the migrations.
var Cents = wallet(version{toCents: toCents})

// Recounted counts the records of Dollars again.
var Recounted = wallet(version{toCents: toCents, count: "second"})

// WidenedAgain repeats the migration of Widened.
var WidenedAgain = wallet(version{toCents: toCents, widen: true})

// toCents is not idempotent, so only a mark protects an amount that was written during the migration.
func toCents(dollars int) int { return 100 * dollars }

type version struct {
	toCents func(int) int
	// count is the ID of the source of $$count, or "".
	count string
	widen bool
}

func wallet(v version) *ModuleDef {
	return Module("Wallet", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy("id"))
		amount, count := Long, Long
		if v.toCents != nil {
			amount = Migrated(Long, "cents", v.toCents)
		}
		if v.widen {
			count = Migrated(Long, "widen", ops.Identity)
		}
		s := topologies.Stream("stream")
		s.DeclarePState("$$streamed", MapSchema(Long, amount))
		s.Source("*in", Keys("*id", "*amount"), LocalTransform("$$streamed", Key("*id"), TermVal("*amount")))
		m := topologies.Microbatch("microbatch")
		m.DeclarePState("$$batched", MapSchema(Long, amount))
		m.Source("*in", "%in", Invoke("%in").Out(Keys("*id", "*amount")),
			LocalTransform("$$batched", Key("*id"), TermVal("*amount")))
		c := topologies.Stream("count")
		c.DeclarePState("$$count", MapSchema(Long, count))
		if v.count != "" {
			c.SourceWith(SourceOptions{Depot: "*in", ID: v.count, StartFrom: Beginning}, Keys("*id"),
				Compound("$$count", M{"*id": aggs.Count()}))
		}
	})
}

// Package bank has the first version of the module in ../bank.
package bank

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Account is a depot record and a PState value.
type Account struct {
	ID      int `rama:"id"`
	Dollars int
}

// Bank stores each account with both kinds of topology.
var Bank = Module("Bank", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*accounts", HashBy("id"))
	s := topologies.Stream("stream")
	s.DeclarePState("$$streamed", MapSchema(Long, ClassOf(Account{})))
	s.Source("*accounts", "*account", ops.Identity("*account").Out(Keys("*id")),
		LocalTransform("$$streamed", Key("*id"), TermVal("*account")))
	m := topologies.Microbatch("microbatch")
	m.DeclarePState("$$batched", MapSchema(Long, ClassOf(Account{})))
	m.Source("*accounts", "%accounts", Invoke("%accounts").Out("*account"),
		ops.Identity("*account").Out(Keys("*id")),
		LocalTransform("$$batched", Key("*id"), TermVal("*account")))
})

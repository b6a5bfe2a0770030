// Package bank has the module that migrates the accounts of ../bank1. The data in the parent directory was saved while
// Stuck was running.
package bank

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// AccountV1 has the fields of the first version of Account.
type AccountV1 struct {
	ID      int `rama:"id"`
	Dollars int
}

// Account is a depot record and a PState value.
type Account struct {
	ID    int `rama:"id"`
	Cents int
}

func toCents(old AccountV1) Account { return Account{old.ID, 100 * old.Dollars} }

// Stuck cannot migrate account 7, so its migrations finish on every task but one.
var Stuck = bank(func(old AccountV1) Account {
	if old.ID == 7 {
		panic("account 7")
	}
	return toCents(old)
})

// Fixed resumes the migrations.
var Fixed = bank(toCents)

// Unwrapped has no migrations.
var Unwrapped = bank(nil)

func bank(migrate func(AccountV1) Account) *ModuleDef {
	return Module("Bank", func(setup *Setup, topologies *Topologies) {
		schema := MapSchema(Long, ClassOf(Account{}))
		if migrate == nil {
			setup.DeclareDepot("*accounts", HashBy("id"))
		} else {
			setup.DeclareDepot("*accounts", HashBy("id"), DepotMigration("cents", migrate))
			schema = MapSchema(Long, Migrated(ClassOf(Account{}), "cents", migrate))
		}
		s := topologies.Stream("stream")
		s.DeclarePState("$$streamed", schema)
		s.Source("*accounts", "*account", ops.Identity("*account").Out(Keys("*id")),
			LocalTransform("$$streamed", Key("*id"), TermVal("*account")))
		m := topologies.Microbatch("microbatch")
		m.DeclarePState("$$batched", schema)
		m.Source("*accounts", "%accounts", Invoke("%accounts").Out("*account"),
			ops.Identity("*account").Out(Keys("*id")),
			LocalTransform("$$batched", Key("*id"), TermVal("*account")))
	})
}

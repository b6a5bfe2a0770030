//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

// User records which country a user lives in.
type User struct{ Name, Country string }

// Users belongs to another team and is already running. Do not change it.
var Users = Module("Users", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*users", HashBy("name"))
	s := topologies.Stream("core")
	s.DeclarePState("$$countries", MapSchema(String, String))
	s.Source("*users", Keys("*name", "*country"),
		LocalTransform("$$countries", Key("*name"), TermVal("*country")),
	)
})

// Order is a purchase by a customer.
type Order struct {
	Customer string
	Cents    int
}

var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*orders", Random)
	setup.MirrorPState("$$homes", "Users", "$$countries")

	// A stream topology could add an order twice after a crash.
	mb := topologies.Microbatch("core")
	mb.DeclarePState("$$sales", MapSchema(String, Long)) // country, cents
	mb.Source("*orders", "%orders",
		Batch(
			Invoke("%orders").Out(Keys("*customer", "*cents")),
			GroupBy("*customer", aggs.Sum("*cents").Out("*sum")),
			Materialize("*customer", "*sum").Out("$$sums"),
		),
		Batch(
			Invoke("$$sums").Out("*customer", "*sum"),
			HashPartitionOf("$$homes", "*customer"),
			LocalSelect("$$homes", Must("*customer")).Out("*country"),
			HashPartition("*country"),
			Compound("$$sales", M{"*country": aggs.Sum("*sum")}),
		),
	)
})

// The possible answers for Moves.
const (
	NotAnswered    = ""
	Writes         = "it writes to the mirror with LocalTransform"
	AppendsToUsers = "it appends to a depot of Users, which updates the PState"
	HasItsOwn      = "it updates its own copy of the PState"
)

// 3. A customer tells the shop that she has moved. How can Shop get $$countries updated?
var Moves = AppendsToUsers

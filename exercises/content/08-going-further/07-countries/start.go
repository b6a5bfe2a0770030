//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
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
	// 1. Declare a mirror of $$countries from the module Users.

	// A stream topology could add an order twice after a crash.
	mb := topologies.Microbatch("core")
	mb.DeclarePState("$$sales", MapSchema(String, Long)) // country, cents
	mb.Source("*orders", "%orders",
		Invoke("%orders").Out(Keys("*customer", "*cents")),
		ops.Println("*customer", "pays", "*cents"),
		// 2. Look up the customer's country, and add the cents to that country's sales.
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
var Moves = NotAnswered

// Main launches both modules and prints the sales by country: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Users, Launch{Tasks: 8, Threads: 2}); err != nil {
		return err
	}
	if err := c.Launch(ctx, Shop, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, u := range []User{{"alice", "NO"}, {"bob", "DE"}, {"carol", "NO"}} {
		if _, err := c.Depot("Users", "*users").Append(ctx, u); err != nil {
			return err
		}
	}
	for _, o := range []Order{{"alice", 500}, {"bob", 300}, {"carol", 200}} {
		if _, err := c.Depot("Shop", "*orders").Append(ctx, o); err != nil {
			return err
		}
	}
	if err := c.WaitForMicrobatch(ctx, "Shop", "core", 3); err != nil {
		return err
	}
	for _, country := range []string{"NO", "DE"} {
		cents, err := c.PState("Shop", "$$sales").SelectOne(ctx, Key(country))
		if err != nil {
			return err
		}
		fmt.Println(country, cents)
	}
	return nil
}

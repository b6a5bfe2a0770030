//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Item is a product that a customer adds to their cart.
type Item struct {
	Customer, Name string
	Cents, Amount  int
}

var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*items", HashBy("customer"))

	s := topologies.Stream("carts")
	s.DeclarePState("$$carts", MapSchema(String, MapSchema(String, FixedKeys{"cents": Long, "amount": Long})))
	s.Source("*items", Keys("*customer", "*name", "*cents", "*amount"),
		LocalTransform("$$carts", Key("*customer", "*name"), TermVal(M{"cents": "*cents", "amount": "*amount"})),
	)

	topologies.Query("total", In("*customer"), "*total",
		// 1. Hop to the task that stores the customer's cart.
		// 2. Select the price and the quantity of each item in it.
		OriginPartition(),
		// 3. Replace the next line with code that adds up the cost of the items.
		Let(0).Out("*total"),
	)
})

// The possible answers for QueryBegins.
const (
	NotAnswered = ""
	OnTask0     = "on task 0"
	OnAnyTask   = "on an arbitrary task, from which it hops to the cart"
	AtTheCart   = "on the task that stores the customer's cart"
)

// 4. When a client invokes total for "alice", on which task does the query start? OriginPartition() returns
// to that task.
var QueryBegins = NotAnswered

// Main fills two carts and prints their totals: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Shop, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, i := range []Item{{"alice", "soup", 300, 2}, {"alice", "bread", 250, 1}, {"bob", "tea", 400, 1}} {
		if _, err := c.Depot("Shop", "*items").Append(ctx, i); err != nil {
			return err
		}
	}
	for _, customer := range []string{"alice", "bob", "carol"} {
		total, err := c.Query("Shop", "total").Invoke(ctx, customer)
		if err != nil {
			return err
		}
		fmt.Println(customer, "pays", total)
	}
	return nil
}

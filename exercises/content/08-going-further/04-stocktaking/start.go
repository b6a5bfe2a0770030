//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Order is a customer's order for a product.
type Order struct {
	Customer, Product string
	Amount            int
}

// Delivery adds to the stock of a product.
type Delivery struct {
	Product string
	Amount  int
}

var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*orders", HashBy("customer"))
	setup.DeclareDepot("*deliveries", HashBy("product"))

	s := topologies.Stream("core")
	s.DeclarePState("$$orders", MapSchema(String, MapSchema(String, Long))) // customer, product, amount
	s.Source("*orders", Keys("*customer", "*product", "*amount"),
		LocalTransform("$$orders", Key("*customer", "*product"), TermVal("*amount")),
	)
	mb := topologies.Microbatch("stock")
	mb.DeclarePState("$$stock", MapSchema(String, Long)) // product, amount
	mb.Source("*deliveries", "%deliveries",
		Invoke("%deliveries").Out(Keys("*product", "*amount")),
		LocalTransform("$$stock", Key("*product"), NilToVal(0), Term(ops.Plus, "*amount")),
	)

	topologies.Query("report", In(), "*report",
		// 1. Join the orders of all customers with the stock, on the product.
		OriginPartition(),
		// 2. Replace the next line with code that aggregates the rows into the report.
		Let(M{}).Out("*report"),
	)
})

// 3. Two inputs are joined on "*product". The first has the rows soup, soup and hats. The second has the
// rows soup and lamp.
var (
	// How many rows does the join produce?
	Rows = -1

	// How many rows does it produce if the second input also binds an optional (**) variable?
	RowsOptional = -1
)

// Main appends orders and deliveries, and prints the report: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Shop, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, o := range []Order{{"alice", "soup", 2}, {"bob", "soup", 1}, {"bob", "hats", 3}} {
		if _, err := c.Depot("Shop", "*orders").Append(ctx, o); err != nil {
			return err
		}
	}
	for _, d := range []Delivery{{"soup", 10}, {"lamp", 5}} {
		if _, err := c.Depot("Shop", "*deliveries").Append(ctx, d); err != nil {
			return err
		}
	}
	if err := c.WaitForMicrobatch(ctx, "Shop", "stock", 2); err != nil {
		return err
	}
	report, err := c.Query("Shop", "report").Invoke(ctx)
	if err != nil {
		return err
	}
	fmt.Println(Value(report))
	return nil
}

//go:build exercise

package main

import (
	"context"
	"fmt"
	"math"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Price sets the price of a product.
type Price struct {
	Product string
	Euros   float64
}

// Before is the running version of the module. Do not change it.
var Before = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*prices", HashBy("product"))
	s := topologies.Stream("core")
	s.DeclarePState("$$prices", MapSchema(String, Double))
	s.Source("*prices", Keys("*product", "*euros"),
		LocalTransform("$$prices", Key("*product"), TermVal("*euros")),
	)
})

// After is the next version of the module.
var After = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*prices", HashBy("product"))
	s := topologies.Stream("core")
	s.DeclarePState("$$prices", MapSchema(String, Migrated(Long, "cents", toCents)))
	s.Source("*prices", Keys("*product", "*euros"),
		ops.Times("*euros", 100).Out("*more"),
		Call(round, "*more").Out("*cents"),
		LocalTransform("$$prices", Key("*product"), TermVal("*cents")),
	)
})

func round(x float64) int64 { return int64(math.Round(x)) }

// toCents converts euros (a float64) to cents (an int64). It returns a price in cents unchanged.
func toCents(price any) any {
	if euros, ok := price.(float64); ok {
		return int64(math.Round(euros * 100))
	}
	return price
}

// The possible answers for ClientsWait.
const (
	NotAnswered  = ""
	UntilAllDone = "until all prices are rewritten, which takes several minutes"
	NotForPrices = "no longer than in any other update: a price is converted when it is read"
)

// 3. The module stores ten million prices. During the update, how long must a client wait to read one?
var ClientsWait = NotForPrices

// Main updates the module while it contains prices: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Before, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	set := func(p Price) error {
		_, err := c.Depot("Shop", "*prices").Append(ctx, p)
		return err
	}
	if err := set(Price{"tea", 2.5}); err != nil {
		return err
	}
	if err := c.Update(ctx, After); err != nil {
		return err
	}
	if err := set(Price{"soup", 3.2}); err != nil {
		return err
	}
	for _, product := range []string{"tea", "soup"} {
		price, err := c.PState("Shop", "$$prices").SelectOne(ctx, Key(product))
		if err != nil {
			return err
		}
		fmt.Println(product, "costs", price)
	}
	return nil
}

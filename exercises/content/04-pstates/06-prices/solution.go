//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var Prices = Module("Prices", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*prices", HashBy("product"))

	s := topologies.Stream("core")
	s.DeclarePState("$$prices", MapSchema(String, MapSchema(String, MapSchema(Long, Long).Subindexed()).Subindexed()))
	// AllAfter also retries the records after a failed one, so the last price for a day wins.
	s.SourceWith(SourceOptions{Depot: "*prices", Retry: AllAfter}, Keys("*product", "*shop", "*day", "*price"),
		LocalTransform("$$prices", Key("*product", "*shop", "*day"), TermVal("*price")),
	)
})

// PricesOn returns the path to a product's price in each shop on the given day.
func PricesOn(product string, day int) []Nav {
	return Path(Key(product), MapVals, SortedMapRangeTo(day, RangeOptions{Max: 1, IncludeEnd: true}), MapVals)
}

// Main appends two prices for one shop: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Prices, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, p := range []M{
		{"product": "tea", "shop": "north", "day": 9, "price": 350},
		{"product": "tea", "shop": "north", "day": 14, "price": 390},
	} {
		if _, err := c.Depot("Prices", "*prices").Append(ctx, p); err != nil {
			return err
		}
	}
	prices, err := c.PState("Prices", "$$prices").Select(ctx, PricesOn("tea", 12)...)
	fmt.Println("tea costs", Value(prices))
	return err
}

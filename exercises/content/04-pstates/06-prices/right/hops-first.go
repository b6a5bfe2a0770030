//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// The depot keeps each shop's records in one partition, which is enough to preserve their order.
var Prices = Module("Prices", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*prices", HashBy("shop"))

	s := topologies.Stream("core")
	s.DeclarePState("$$prices", MapSchema(String, MapSchema(String, MapSchema(Long, Map).Subindexed()).Subindexed()))
	s.SourceWith(SourceOptions{Depot: "*prices", Retry: AllAfter}, Keys("*product", "*shop", "*day", "*price"),
		HashPartition("*product"),
		LocalTransform("$$prices", Key("*product", "*shop", "*day"), TermVal(M{"price": "*price"})),
	)
})

func PricesOn(product string, day int) []Nav {
	return Path(Key(product), MapVals, SortedMapRangeTo(day, RangeOptions{Max: 1, IncludeEnd: true}), MapVals, Key("price"))
}

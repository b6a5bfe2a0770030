//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type (
	Borrow struct{ Book, Reader string }
	Return struct{ Book, Reader string }
)

var Library = Module("Library", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*desk", HashBy("book"))

	s := topologies.Stream("core")
	s.DeclarePState("$$books", MapSchema(String, String))
	s.DeclarePState("$$readers", MapSchema(String, SetSchema(String).Subindexed()))

	s.Source("*desk", "*command", SubSource("*command",
		On(Borrow{}, Keys("*book", "*reader"),
			LocalTransform("$$books", Key("*book"), Pred(ops.IsNil), TermVal("*reader")),
			LocalSelect("$$books", Key("*book")).Out("*has"),
			If(ops.Eq("*has", "*reader"),
				HashPartition("*reader"),
				LocalTransform("$$readers", Key("*reader"), NoneElem, TermVal("*book")),
			).Else(
				AckReturn("lent"),
			),
		),
		On(Return{}, Keys("*book", "*reader"),
			LocalTransform("$$books", Key("*book"), PredEq("*reader"), None),
			// Always update the reader, because an earlier attempt may already have removed the book from $$books.
			HashPartition("*reader"),
			LocalTransform("$$readers", Key("*reader"), SetElem("*book"), None),
		),
	))
})

// Main lends a book to alice, and then bob tries to borrow it: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Library, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, reader := range []string{"alice", "bob"} {
		acks, err := c.Depot("Library", "*desk").Append(ctx, Borrow{"Dune", reader})
		if err != nil {
			return err
		}
		fmt.Println(reader, acks)
	}
	has, err := c.PState("Library", "$$books").SelectOne(ctx, Key("Dune"))
	fmt.Println("Dune:", has)
	return err
}

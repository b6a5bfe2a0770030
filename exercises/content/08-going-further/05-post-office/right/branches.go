//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Item is something that a customer wants to mail.
type Item struct {
	ID    string
	Grams int
}

// Weigh emits on one of three streams. For a parcel it emits the weight in kilograms, rounded up. For a
// refused item it emits the reason.
var Weigh = RamaOp("Weigh", In("*grams"),
	Cond(
		Case(ops.Le("*grams", 0), EmitTo("refused", "it is empty")),
		Case(ops.Le("*grams", 500), EmitTo("letter")),
		Case(ops.Le("*grams", 20_000), EmitTo("parcel", ops.Quot(ops.Plus("*grams", 999), 1000))),
		Default(EmitTo("refused", "it is too heavy")),
	),
)

var Post = Module("Post", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*items", HashBy("id"))

	s := topologies.Stream("core")
	s.DeclarePState("$$prices", MapSchema(String, Long))    // item ID, price in cents
	s.DeclarePState("$$refused", MapSchema(String, String)) // item ID, reason for refusal
	s.Source("*items", Keys("*id", "*grams"),
		Weigh.Call("*grams").
			OutStream("letter", "<letter>").
			OutStream("parcel", "<parcel>", "*kilos").
			OutStream("refused", "<refused>", "*why"),
		Branch("<refused>", LocalTransform("$$refused", Key("*id"), TermVal("*why"))),
		Hook("<parcel>"),
		ops.Times("*kilos", 300).Out("*cents"),
		Anchor("<parcel-price>"),
		Hook("<letter>"),
		Let(100).Out("*cents"),
		Anchor("<letter-price>"),
		Unify("<letter-price>", "<parcel-price>"),
		LocalTransform("$$prices", Key("*id"), TermVal("*cents")),
	)
})

// The possible answers for Refused.
const (
	NotAnswered = ""
	Fails       = "its record fails and is retried"
	Dropped     = "nothing: the emit is discarded, and the record succeeds"
	GetsAPrice  = "it continues after Unify, like the other items"
)

// 4. What would happen to a refused item if the call had no .OutStream("refused", ...)?
var Refused = Dropped

// Main mails some items and prints the result for each: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Post, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, i := range []Item{{"a card", 20}, {"a cake", 1200}, {"a piano", 200_000}} {
		if _, err := c.Depot("Post", "*items").Append(ctx, i); err != nil {
			return err
		}
		price, err := c.PState("Post", "$$prices").SelectOne(ctx, Key(i.ID))
		if err != nil {
			return err
		}
		why, err := c.PState("Post", "$$refused").SelectOne(ctx, Key(i.ID))
		if err != nil {
			return err
		}
		fmt.Println(i.ID, "- price:", price, "- reason for refusal:", why)
	}
	return nil
}

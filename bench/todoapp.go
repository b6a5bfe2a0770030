package bench

// This file is also deployed to a cluster on its own (see todoSource), so it must not use the rest of the package.

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// These types are the commands that clients of the to-do app append to its depot.
type (
	AddItem struct {
		List, Item int64
		Title      string
		Payload    []byte
	}
	ToggleItem struct {
		List, Item int64
		Payload    []byte
	}
	RenameItem struct {
		List, Item int64
		Title      string
		Payload    []byte
	}
)

// todoApp is a module that stores to-do lists. Each command changes one item and increments the list's version number.
// The client receives the new version number in the ack.
var todoApp = Module("TodoApp", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*commands", HashBy("list"))
	s := topologies.Stream("todo")
	s.DeclarePState("$$lists", MapSchema(Long, FixedKeys{
		"version": Long,
		// Do not track the map's size, because nothing reads it and the baseline systems do not track it either.
		"items": MapSchema(Long, FixedKeys{"title": String, "done": Bool}).Subindexed().WithoutSize(),
	}))
	s.Source("*commands", "*command",
		SubSource("*command",
			On(AddItem{}, Keys("*list", "*item", "*title"),
				LocalTransform("$$lists", Key("*list", "items", "*item"),
					TermVal(M{"title": "*title", "done": false}))),
			On(ToggleItem{}, Keys("*list", "*item"),
				LocalTransform("$$lists", Key("*list", "items"), Must("*item"), Key("done"), Term(ops.Not))),
			On(RenameItem{}, Keys("*list", "*item", "*title"),
				LocalTransform("$$lists", Key("*list", "items"), Must("*item"), Key("title"), TermVal("*title"))),
		),
		LocalTransform("$$lists", Key("*list", "version"), NilToVal(0), Term(ops.Inc)),
		LocalSelect("$$lists", Key("*list", "version")).Out("*version"),
		AckReturn("*version"),
	)
})

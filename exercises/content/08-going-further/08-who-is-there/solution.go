//go:build exercise

package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Change records that a member joins a room, leaves it, or replaces another member.
type Change struct{ Room, Comes, Leaves string }

var Chat = Module("Chat", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*changes", HashBy("room"))

	s := topologies.Stream("core")
	s.DeclarePState("$$members", MapSchema(String, SetSchema(String)))
	s.Source("*changes", Keys("*room", "*comes", "*leaves"),
		LocalTransform("$$members", Key("*room"), SetElem("*leaves"), None),
		If(ops.NotEq("*comes", ""), LocalTransform("$$members", Key("*room"), NoneElem, TermVal("*comes"))),
	)
})

// Follow calls tell whenever a member joins the room ("bob comes") or leaves it ("bob leaves"), from now
// until the proxy is closed.
func Follow(ctx context.Context, c *Cluster, room string, tell func(text string)) (*Proxy, error) {
	connected := false
	return c.PState("Chat", "$$members").Proxy(ctx, Path(Key(room)), func(new, old any, d Diff) {
		if d.Kind == "resync" && connected {
			tellMissing(old, new, " leaves", tell)
			tellMissing(new, old, " comes", tell)
		}
		connected = true
		for _, one := range d.Leaves() {
			switch one.Kind {
			case "setAdd":
				tell(fmt.Sprint(one.Path[0], " comes"))
			case "setRemove":
				tell(fmt.Sprint(one.Path[0], " leaves"))
			}
		}
	})
}

// tellMissing reports the members of the set a that the set b lacks. Either set can be nil.
func tellMissing(a, b any, verb string, tell func(text string)) {
	inA, _ := a.(Set)
	inB, _ := b.(Set)
	for _, who := range inA {
		if !slices.Contains(inB, who) {
			tell(fmt.Sprint(who, verb))
		}
	}
}

// 2. Alice is already in the room, and three more records say that she joins it. How many times is the
// proxy's callback called for those records?
var Calls = 0

// Main appends some changes and prints those for the kitchen: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Chat, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	p, err := Follow(ctx, c, "kitchen", func(text string) { fmt.Println(text) })
	if err != nil {
		return err
	}
	if p != nil {
		defer p.Close()
	}
	for _, change := range []Change{
		{Room: "kitchen", Comes: "alice"}, {Room: "garden", Comes: "bob"},
		{Room: "kitchen", Comes: "carol", Leaves: "alice"},
	} {
		if _, err := c.Depot("Chat", "*changes").Append(ctx, change); err != nil {
			return err
		}
	}
	time.Sleep(100 * time.Millisecond) // the last change may not have reached the proxy yet
	return nil
}

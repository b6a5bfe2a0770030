//go:build exercise

package main

import (
	"context"
	"fmt"
	"math"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Blog = Module("Blog", func(setup *Setup, topologies *Topologies) {
	accounts(setup, topologies)
	posts(setup, topologies)
	counts(topologies)
})

// accounts decides each request on the task of its name, and then applies it on the task of its user.
func accounts(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*renames", HashBy("name"))

	s := topologies.Stream("accounts")
	// A claim is a request that holds a name. A name can have several at once, all from the same user.
	s.DeclarePState("$$claims", MapSchema(String, MapSchema(String, String))) // name, request ID, user
	s.DeclarePState("$$answers", MapSchema(String, String))                   // request ID, on the name's task
	s.DeclarePState("$$users", MapSchema(String, FixedKeys{"name": String, "claim": String}))
	// $$replaced has the entry of $$users that each request replaced, on the user's task.
	s.DeclarePState("$$replaced", MapSchema(String, FixedKeys{"name": String, "claim": String}))

	s.Source("*renames", Keys("*id", "*user", "*name"),
		LocalSelect("$$answers", Key("*id")).Out("*earlier"),
		If(ops.IsNil("*earlier"),
			LocalSelect("$$claims", Key("*name"), Subselect(MapVals), View(ops.First)).Out("*owner"),
			If(Or(ops.IsNil("*owner"), ops.Eq("*owner", "*user")),
				LocalTransform("$$claims", Key("*name", "*id"), TermVal("*user")),
				LocalTransform("$$answers", Key("*id"), TermVal("ok")),
			).Else(
				LocalTransform("$$answers", Key("*id"), TermVal("taken")),
			),
		),
		// A retry uses the stored answer, and repeats the remaining steps.
		LocalSelect("$$answers", Key("*id")).Out("*answer"),
		AckReturn("*answer"),
		Filter(ops.Eq("*answer", "ok")),

		HashPartition("*user"),
		LocalSelect("$$replaced", Key("*id")).Out("*replaced"),
		If(ops.IsNil("*replaced"),
			LocalSelect("$$users", Key("*user"), NilToVal(M{})).Out("*old"),
			LocalTransform("$$replaced", Key("*id"), TermVal("*old")),
			LocalTransform("$$users", Key("*user"), TermVal(M{"name": "*name", "claim": "*id"})),
		),
		LocalSelect("$$replaced", Key("*id"), Must("name")).Out("*oldName"),
		LocalSelect("$$replaced", Key("*id", "claim")).Out("*oldClaim"),

		// Remove that claim only. By the time of a retry, the name may have another.
		HashPartition("*oldName"),
		LocalTransform("$$claims", Key("*oldName", "*oldClaim"), None),
	)

	topologies.Query("nameOf", In("*user"), "*name",
		HashPartition("*user"),
		LocalSelect("$$users", Key("*user", "name")).Out("*name"),
		OriginPartition(),
	)
	topologies.Query("ownerOf", In("*name"), "*user",
		HashPartition("*name"),
		LocalSelect("$$claims", Key("*name"), Subselect(MapVals), View(ops.First)).Out("*user"),
		OriginPartition(),
	)
}

// posts decides and stores posts in a stream topology, which passes each change to the depot *changes.
func posts(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*posts", HashBy("user"))
	setup.DeclareDepot("*deletes", HashBy("user"))
	setup.DeclareDepot("*changes", Disallow)

	s := topologies.Stream("posts")
	// $$posts has every request, by user and ID. A refused post has no number.
	s.DeclarePState("$$posts", MapSchema(String,
		MapSchema(String, FixedKeys{"number": Long, "tag": String}).Subindexed()))
	s.DeclarePState("$$feeds", MapSchema(String, MapSchema(Long, String).Subindexed())) // user, number, text

	s.Source("*posts", Keys("*id", "*user", "*tag", "*text"),
		LocalSelect("$$posts", Key("*user", "*id")).Out("*earlier"),
		If(ops.IsNil("*earlier"),
			LocalSelect("$$users", Key("*user")).Out("*account"),
			If("*account",
				LocalSelect("$$posts", Key("*user"), View(ops.Count), View(ops.ToLong)).Out("*number"),
				LocalTransform("$$posts", Key("*user", "*id"), TermVal(M{"number": "*number", "tag": "*tag"})),
				LocalTransform("$$feeds", Key("*user", "*number"), TermVal("*text")),
			).Else(
				LocalTransform("$$posts", Key("*user", "*id"), TermVal(M{})),
			),
		),
		LocalSelect("$$posts", Key("*user", "*id", "number")).Out("*accepted"),
		AckReturn(IfExpr("*accepted", "ok", "no account")),
		Filter("*accepted"),
		// The first attempt may have failed before this append, so every attempt makes it.
		HashPartition("*user"), // in Rama, this commits the writes first
		DepotAppend("*changes", M{"user": "*user", "id": "*id", "tag": "*tag", "delta": 1}),
	)
	s.Source("*deletes", Keys("*id", "*user"),
		LocalSelect("$$posts", Key("*user", "*id")).Out(Keys("*number", "*tag")),
		Filter("*number"),
		LocalTransform("$$feeds", Key("*user", "*number"), None),
		HashPartition("*user"),
		DepotAppend("*changes", M{"user": "*user", "id": "*id", "tag": "*tag", "delta": -1}),
	)

	topologies.Query("feed", In("*user", "*cursor"), "*page",
		HashPartition("*user"),
		LocalSelect("$$feeds", Key("*user"),
			SortedMapRangeTo(Or("*cursor", math.MaxInt64), RangeOptions{Max: 10})).Out("*newest"),
		Let(M{"texts": ops.Reverse(ops.MapVals("*newest")), "next": ops.First(ops.MapKeys("*newest"))}).Out("*page"),
		OriginPartition(),
	)
}

// counts skips duplicates on the author's task. Sum then combines each task's changes before they move to the tag.
func counts(topologies *Topologies) {
	mb := topologies.Microbatch("counts")
	mb.DeclarePState("$$counted", MapSchema(Object, Bool)) // a post's ID and a delta
	mb.DeclarePState("$$counts", MapSchema(String, Long))
	mb.Source("*changes", "%changes", Batch(
		Invoke("%changes").Out(Keys("*id", "*tag", "*delta")),
		LocalSelect("$$counted", Key(L{"*id", "*delta"}), Pred(ops.IsNil)),
		LocalTransform("$$counted", Key(L{"*id", "*delta"}), TermVal(true)),
		HashPartition("*tag"),
		Compound("$$counts", M{"*tag": aggs.Sum("*delta")}),
	))
	topologies.Query("count", In("*tag"), "*count",
		HashPartition("*tag"),
		LocalSelect("$$counts", Key("*tag"), NilToVal(0)).Out("*count"),
		OriginPartition(),
	)
}

// Main writes two posts and deletes one: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Blog, Launch{Tasks: 4}); err != nil {
		return err
	}
	send := func(depot string, record M) { fmt.Println(c.Depot("Blog", depot).Append(ctx, record)) }
	send("*renames", M{"id": "r1", "user": "u1", "name": "alice"})
	send("*posts", M{"id": "p1", "user": "u1", "tag": "go", "text": "Hello"})
	send("*posts", M{"id": "p2", "user": "u1", "tag": "go", "text": "Oops"})
	send("*deletes", M{"id": "p2", "user": "u1"})
	fmt.Println(c.Query("Blog", "feed").Invoke(ctx, "u1", nil))
	err := c.WaitForMicrobatch(ctx, "Blog", "counts", 3)
	fmt.Println(c.Query("Blog", "count").Invoke(ctx, "go"))
	return err
}

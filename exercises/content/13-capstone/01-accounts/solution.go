//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Blog = Module("Blog", accounts)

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

// Main changes a name, which another user then takes: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Blog, Launch{Tasks: 4}); err != nil {
		return err
	}
	send := func(depot string, record M) { fmt.Println(c.Depot("Blog", depot).Append(ctx, record)) }
	send("*renames", M{"id": "r1", "user": "u1", "name": "alice"})
	send("*renames", M{"id": "r2", "user": "u2", "name": "alice"})
	send("*renames", M{"id": "r3", "user": "u1", "name": "ali"})
	send("*renames", M{"id": "r4", "user": "u2", "name": "alice"})
	fmt.Println(c.Query("Blog", "nameOf").Invoke(ctx, "u1"))
	fmt.Println(c.Query("Blog", "ownerOf").Invoke(ctx, "alice"))
	return nil
}

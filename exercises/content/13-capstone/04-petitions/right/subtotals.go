//go:build exercise

package main

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Entry is one of a user's current signatures. Do not change it.
type Entry struct {
	Petition string
	At       int64 // when the user signed
	Count    int64 // the petition's current count
}

// addToSubtotal counts a change in the event that decides it, so a retry cannot count it again.
func addToSubtotal(delta int) Stmt {
	return Do(
		Compound("$$subtotals", M{"*petition": M{"sum": aggs.Sum(delta), "version": aggs.Sum(1)}}),
		LocalTransform("$$unsent", Key("*petition"), TermVal(true)),
	)
}

// Petitions counts each signature on the task of its user. A tick sends the changed subtotals to the petitions' tasks.
var Petitions = Module("Petitions", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*signatures", HashBy("user"))
	setup.DeclareDepot("*withdrawals", HashBy("user"))
	setup.DeclareTickDepot("*tick", 20*time.Second)

	s := topologies.Stream("decisions")
	// $$attempts has every attempt to sign, by signature ID, on the task of its user.
	s.DeclarePState("$$attempts", MapSchema(String, FixedKeys{"accepted": Bool, "petition": String, "at": Long}))
	s.DeclarePState("$$current", MapSchema(String, MapSchema(String, String).Subindexed())) // user, petition, ID
	s.DeclarePState("$$pages", MapSchema(String, MapSchema(Long, String).Subindexed()))     // user, time, petition
	// $$subtotals and $$unsent are keyed by petition, and cover the users of their task.
	s.DeclarePState("$$subtotals", MapSchema(String, FixedKeys{"sum": Long, "version": Long}))
	s.DeclarePState("$$unsent", MapSchema(String, Bool))
	// $$received has the latest subtotal that a petition has received from each task.
	s.DeclarePState("$$received",
		MapSchema(String, MapSchema(Long, FixedKeys{"sum": Long, "version": Long}).Subindexed()))
	s.DeclarePState("$$counts", MapSchema(String, Long))

	s.Source("*signatures", Keys("*signature", "*user", "*petition", "*at"),
		LocalSelect("$$attempts", Key("*signature")).Out("*earlier"),
		If(ops.IsNil("*earlier"),
			LocalSelect("$$current", Key("*user", "*petition"), View(ops.IsNil)).Out("*unsigned"),
			LocalTransform("$$attempts", Key("*signature"),
				TermVal(M{"accepted": "*unsigned", "petition": "*petition", "at": "*at"})),
			If("*unsigned",
				LocalTransform("$$current", Key("*user", "*petition"), TermVal("*signature")),
				LocalTransform("$$pages", Key("*user", "*at"), TermVal("*petition")),
				addToSubtotal(1),
			),
		),
		LocalSelect("$$attempts", Key("*signature", "accepted")).Out("*accepted"),
		AckReturn("*accepted"),
	)
	s.Source("*withdrawals", Keys("*signature", "*user"),
		LocalSelect("$$attempts", Key("*signature")).Out(Keys("*petition", "*at")),
		LocalSelect("$$current", Key("*user", "*petition"), PredEq("*signature")),
		LocalTransform("$$current", Key("*user", "*petition"), None),
		addToSubtotal(-1),
		LocalTransform("$$pages", Key("*user", "*at"), None),
	)

	s.Source("*tick", "*now",
		AllPartition(),
		ops.ToLong(ops.CurrentTaskID()).Out("*sender"),
		LocalSelect("$$unsent", MapKeys).Out("*petition"),
		LocalSelect("$$subtotals", Key("*petition")).Out(Keys("*sum", "*version")),

		HashPartition("*petition"),
		LocalSelect("$$received", Key("*petition", "*sender"), NilToVal(M{"sum": 0, "version": 0})).Out("*old"),
		If(ops.Gt("*version", ops.Get("*old", "version")),
			LocalTransform("$$received", Key("*petition", "*sender"), TermVal(M{"sum": "*sum", "version": "*version"})),
			Compound("$$counts", M{"*petition": aggs.Sum(ops.Minus("*sum", ops.Get("*old", "sum")))}),
		),

		// If the subtotal has changed in the meantime, the next tick must send it again.
		DirectPartition("*sender"),
		LocalSelect("$$subtotals", Key("*petition", "version"), PredEq("*version")),
		LocalTransform("$$unsent", Key("*petition"), None),
	)

	topologies.Query("signed", In("*user", "*before", "*limit"), "*entries",
		HashPartition("*user"),
		LocalSelect("$$pages", Key("*user"), SortedMapRangeTo("*before", RangeOptions{Max: "*limit"}), All).
			Out(Elems("*at", "*petition")),
		HashPartition("*petition"),
		LocalSelect("$$counts", Key("*petition"), NilToVal(0)).Out("*count"),
		OriginPartition(),
		aggs.MapAgg("*at", M{"petition": "*petition", "at": "*at", "count": "*count"}).Out("*entries"),
	)
})

func Sign(ctx context.Context, c *Cluster, signature, user, petition string, at int64) (bool, error) {
	record := M{"signature": signature, "user": user, "petition": petition, "at": at}
	acks, err := c.Depot("Petitions", "*signatures").Append(ctx, record)
	if err != nil {
		return false, err
	}
	return acks["decisions"] == true, nil
}

func Withdraw(ctx context.Context, c *Cluster, signature, user string) error {
	_, err := c.Depot("Petitions", "*withdrawals").Append(ctx, M{"signature": signature, "user": user})
	return err
}

func Count(ctx context.Context, c *Cluster, petition string) (count int64, err error) {
	err = c.PState("Petitions", "$$counts").SelectInto(ctx, &count, Key(petition), NilToVal(0))
	return count, err
}

func Signed(ctx context.Context, c *Cluster, user string, before int64, limit int) ([]Entry, error) {
	var entries map[int64]Entry
	err := c.Query("Petitions", "signed").InvokeInto(ctx, &entries, user, before, limit)
	latestFirst := func(a, b Entry) int { return cmp.Compare(b.At, a.At) }
	return slices.SortedFunc(maps.Values(entries), latestFirst), err
}

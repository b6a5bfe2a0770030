//go:build exercise

package main

import (
	"cmp"
	"context"
	"maps"
	"slices"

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

type (
	AddSignature struct {
		Signature, User, Petition string
		At                        int64
	}
	RemoveSignature struct{ Signature, User string }
)

// Petitions decides in a stream on the user's task. A microbatch counts the outcomes.
var Petitions = Module("Petitions", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*commands", HashBy("user"))
	setup.DeclareDepot("*changes", Disallow)

	s := topologies.Stream("decisions")
	// $$attempts has every attempt to sign, by signature ID, on the task of its user.
	s.DeclarePState("$$attempts", MapSchema(String, FixedKeys{"accepted": Bool, "petition": String, "at": Long}))
	s.DeclarePState("$$current", MapSchema(String, MapSchema(String, String).Subindexed())) // user, petition, ID
	s.DeclarePState("$$pages", MapSchema(String, MapSchema(Long, String).Subindexed()))     // user, time, petition

	s.SourceWith(SourceOptions{Depot: "*commands", Retry: AllAfter}, "*command", SubSource("*command",
		On(AddSignature{}, Keys("*signature", "*user", "*petition", "*at"),
			LocalSelect("$$attempts", Key("*signature")).Out("*earlier"),
			If(ops.IsNil("*earlier"),
				LocalSelect("$$current", Key("*user", "*petition"), View(ops.IsNil)).Out("*unsigned"),
				LocalTransform("$$attempts", Key("*signature"),
					TermVal(M{"accepted": "*unsigned", "petition": "*petition", "at": "*at"})),
				If("*unsigned",
					LocalTransform("$$current", Key("*user", "*petition"), TermVal("*signature")),
					LocalTransform("$$pages", Key("*user", "*at"), TermVal("*petition")),
				),
			),
			LocalSelect("$$attempts", Key("*signature", "accepted")).Out("*accepted"),
			AckReturn("*accepted"),
			Filter("*accepted"),
			// An earlier attempt may have failed before this append, so every attempt makes it.
			HashPartition("*user"), // in Rama, this commits the writes first
			DepotAppend("*changes", M{"signature": "*signature", "petition": "*petition", "delta": 1}),
		),
		On(RemoveSignature{}, Keys("*signature", "*user"),
			LocalSelect("$$attempts", Key("*signature")).Out(Keys("*accepted", "*petition", "*at")),
			Filter("*accepted"),
			// By the time of a repetition, the user may have signed this petition again.
			LocalTransform("$$current", Key("*user", "*petition"), PredEq("*signature"), None),
			LocalTransform("$$pages", Key("*user", "*at"), None),
			HashPartition("*user"),
			DepotAppend("*changes", M{"signature": "*signature", "petition": "*petition", "delta": -1}),
		),
	))

	mb := topologies.Microbatch("counts")
	mb.DeclarePState("$$seen", MapSchema(String, MapSchema(Long, Bool))) // ID and delta, on the user's task
	mb.DeclarePState("$$counts", MapSchema(String, Long))
	// Each delta of a signature counts once, so the order of its copies does not matter.
	mb.Source("*changes", "%changes", Batch(
		Invoke("%changes").Out(Keys("*signature", "*petition", "*delta")),
		LocalSelect("$$seen", Key("*signature", "*delta")).Out("*seen"),
		Filter(ops.IsNil("*seen")),
		LocalTransform("$$seen", Key("*signature", "*delta"), TermVal(true)),
		// Each task sends one partial sum for each petition.
		HashPartition("*petition"),
		Compound("$$counts", M{"*petition": aggs.Sum("*delta")}),
	))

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
	record := AddSignature{signature, user, petition, at}
	acks, err := c.Depot("Petitions", "*commands").Append(ctx, record)
	if err != nil {
		return false, err
	}
	return acks["decisions"] == true, nil
}

func Withdraw(ctx context.Context, c *Cluster, signature, user string) error {
	_, err := c.Depot("Petitions", "*commands").Append(ctx, RemoveSignature{signature, user}, AppendAck)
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

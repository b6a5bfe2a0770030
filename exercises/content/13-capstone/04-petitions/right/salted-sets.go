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

// salts is the number of keys into which each petition's count is divided.
const salts = 16

// toSalt hops to the task of the signature's salted key.
func toSalt() Stmt {
	return Do(
		ops.Str("*petition", " ", ops.Mod(ops.Hash("*user"), salts)).Out("*key"),
		HashPartition("*key"),
	)
}

// Petitions has one stream. It decides on the user's task, and counts on the task of a salted key.
var Petitions = Module("Petitions", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*signatures", HashBy("user"))
	setup.DeclareDepot("*withdrawals", HashBy("user"))

	s := topologies.Stream("decisions")
	// $$attempts has every attempt to sign, by signature ID, on the task of its user.
	s.DeclarePState("$$attempts", MapSchema(String, FixedKeys{"accepted": Bool, "petition": String, "at": Long}))
	s.DeclarePState("$$current", MapSchema(String, MapSchema(String, String).Subindexed())) // user, petition, ID
	s.DeclarePState("$$pages", MapSchema(String, MapSchema(Long, String).Subindexed()))     // user, time, petition
	s.DeclarePState("$$signers", MapSchema(String, SetSchema(String).Subindexed()))

	s.Source("*signatures", Keys("*signature", "*user", "*petition", "*at"),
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
		// Hops between two tasks keep their order, so this one cannot arrive after that of a withdrawal.
		LocalSelect("$$current", Key("*user", "*petition"), PredEq("*signature")),
		toSalt(),
		Compound("$$signers", M{"*key": aggs.SetAgg("*signature")}),
	)
	s.Source("*withdrawals", Keys("*signature", "*user"),
		LocalSelect("$$attempts", Key("*signature")).Out(Keys("*accepted", "*petition", "*at")),
		Filter("*accepted"),
		// By the time of a repetition, the user may have signed this petition again.
		LocalTransform("$$current", Key("*user", "*petition"), PredEq("*signature"), None),
		LocalTransform("$$pages", Key("*user", "*at"), None),
		toSalt(),
		LocalTransform("$$signers", Key("*key"), SetElem("*signature"), None),
	)

	topologies.Query("count", In("*petition"), "*count",
		ops.Range(0, salts).Out("*salt"),
		ops.Str("*petition", " ", "*salt").Out("*key"),
		HashPartition("*key"),
		LocalSelect("$$signers", Key("*key"), View(ops.Count)).Out("*part"),
		OriginPartition(),
		aggs.Sum("*part").Out("*count"),
	)
	topologies.Query("signed", In("*user", "*before", "*limit"), "*entries",
		HashPartition("*user"),
		LocalSelect("$$pages", Key("*user"), SortedMapRangeTo("*before", RangeOptions{Max: "*limit"}), All).
			Out(Elems("*at", "*petition")),
		InvokeQuery("count", "*petition").Out("*count"),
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
	err = c.Query("Petitions", "count").InvokeInto(ctx, &count, petition)
	return count, err
}

func Signed(ctx context.Context, c *Cluster, user string, before int64, limit int) ([]Entry, error) {
	var entries map[int64]Entry
	err := c.Query("Petitions", "signed").InvokeInto(ctx, &entries, user, before, limit)
	latestFirst := func(a, b Entry) int { return cmp.Compare(b.At, a.At) }
	return slices.SortedFunc(maps.Values(entries), latestFirst), err
}

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// The depot records. A Game sets the multiplier for a game's points, and a Play records the points
// that a player scored.
type (
	Game struct {
		Name   string
		Factor int
	}
	Play struct {
		Player, Game string
		Points       int
	}
)

// Each partition keeps a ranking of at most this many top players.
const kept = 100

// ranking sorts [player, total] pairs by descending total, and keeps one pair per player.
var ranking = aggs.TopOptions{ID: ops.First, Sort: ops.Last}

// LeaderboardModule maintains each player's total, and finds the top players without scanning all
// of them.
var LeaderboardModule = Module("LeaderboardModule", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*games", HashBy("name"))
	setup.DeclareDepot("*plays", Random)

	games := topologies.Stream("games")
	games.DeclarePState("$$factors", MapSchema(String, Long), Global)
	games.Source("*games", Keys("*name", "*factor"),
		GlobalPartition(),
		LocalTransform("$$factors", Key("*name"), TermVal("*factor")))

	// Each microbatch joins the new plays with their games' multipliers. An unknown game has the multiplier 1.
	plays := topologies.Microbatch("plays")
	plays.DeclarePState("$$totals", MapSchema(String, Long))
	plays.DeclarePState("$$best", List)
	plays.Source("*plays", "%plays", Batch(
		SubBatch(Vars("*player", "*total"),
			Invoke("%plays").Out(Keys("*player", "*game", "*points")),
			Gen(), LocalSelect("$$factors", All).Out(Elems("*game", "**factor")),
			ops.Times("*points", Or("**factor", 1)).Out("*counts"),
			HashPartition("*player"),
			Compound("$$totals", M{"*player": aggs.Sum("*counts").NewVal("*total")}),
		).Out("*player", "*total"),
		HashPartition("*player"),
		aggs.TopMonotonic(kept, L{"*player", "*total"}, ranking).Into("$$best"),
	))

	// The query merges the top players of all partitions.
	topologies.Query("top", In("*n"), "*top",
		AllPartition(),
		LocalSelect("$$best", All).Out("*one"),
		OriginPartition(),
		aggs.TopMonotonic(kept, "*one", ranking).Out("*best"),
		ops.Take("*best", "*n").Out("*top"),
	)
})

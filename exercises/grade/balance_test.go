package grade_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestShares checks that Shares detects two mistakes: partitioning by a key that the records lack, and writing on every
// task. Shares must accept a module that uses a single task on purpose.
func TestShares(t *testing.T) {
	for name, c := range map[string]struct {
		depot         []any
		hop           Stmt
		code, finding string
	}{
		"a key":               {[]any{HashBy("k")}, HashPartition("*k"), "", ""},
		"any partition":       {[]any{Random}, HashPartition("*k"), "", ""},
		"a Global depot":      {[]any{HashBy("k"), Global}, HashPartition("*k"), "", ""},
		"one task on purpose": {[]any{Random}, GlobalPartition(), "", ""},
		"a sign":              {[]any{HashBy("*k")}, HashPartition("*k"), "hashes-nothing", `Did you mean HashBy("k")?`},
		"no such key":         {[]any{HashBy("K")}, HashPartition("*k"), "hashes-nothing", "Which field of the record"},
		"every task":          {[]any{HashBy("k")}, AllPartition(), "on-every-task", "on all 4 tasks"},
	} {
		m := Module("M", func(setup *Setup, topologies *Topologies) {
			if len(c.depot) > 1 {
				setup.DeclareDepot("*in", c.depot[0].(DepotPartitioner), Global)
			} else {
				setup.DeclareDepot("*in", c.depot[0].(DepotPartitioner))
			}
			s := topologies.Stream("t")
			s.DeclarePState("$$last", MapSchema(String, Long))
			s.Source("*in", Keys("*k", "*n"), c.hop, LocalTransform("$$last", Key("*k"), TermVal("*n")))
		})
		r := grade.Run(t.Context(), func(g *grade.T) {
			cluster := g.Cluster()
			g.NoError("launch", cluster.Launch(g.Context(), m, Launch{Tasks: 4}))
			for i, k := range []string{"a", "b", "c", "d", "a"} {
				_, err := cluster.Depot("M", "*in").Append(g.Context(), M{"k": k, "n": i})
				g.NoError("append", err)
			}
			if held := g.Shares(4, "$$last"); held != (c.code == "") {
				t.Errorf("%s: it holds: %v", name, held)
			}
		}, grade.Options{})
		if got := r.Checks[len(r.Checks)-1]; got.Code != c.code || !strings.Contains(got.Finding, c.finding) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// TestSpread checks that Spread detects a partitioning mistake: a PState's keys hash to several tasks, but all of its
// data is stored on one task.
func TestSpread(t *testing.T) {
	for name, c := range map[string]struct {
		global  bool
		hop     Stmt
		keys    []string
		finding string // the expected finding, or "" if the check passes
	}{
		"each on its task":      {false, HashPartition("*k"), HashingKeys("k", 4), ""},
		"Global":                {true, GlobalPartition(), HashingKeys("k", 4), "all of $$last is stored on task 0"},
		"one task by a hop":     {false, GlobalPartition(), HashingKeys("k", 4), "all of $$last is stored on task 0"},
		"a single key":          {true, GlobalPartition(), HashingKeys("k", 4)[:1], ""},
		"nothing was written":   {true, GlobalPartition(), nil, ""},
		"wherever a record was": {false, Let(1).Out("*one"), HashingKeys("k", 4), ""},
	} {
		m := Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", HashBy("k"))
			s := topologies.Stream("t")
			if c.global {
				s.DeclarePState("$$last", MapSchema(String, Long), Global)
			} else {
				s.DeclarePState("$$last", MapSchema(String, Long))
			}
			s.Source("*in", Keys("*k"), c.hop, LocalTransform("$$last", Key("*k"), TermVal(1)))
		})
		r := grade.Run(t.Context(), func(g *grade.T) {
			cluster := g.Cluster()
			g.NoError("launch", cluster.Launch(g.Context(), m, Launch{Tasks: 4}))
			for _, k := range c.keys {
				_, err := cluster.Depot("M", "*in").Append(g.Context(), M{"k": k})
				g.NoError("append", err)
			}
			if held := g.Spread(4, "$$last"); held != (c.finding == "") {
				t.Errorf("%s: it holds: %v", name, held)
			}
		}, grade.Options{})
		got := r.Checks[len(r.Checks)-1]
		if (got.Code == "on-one-task") != (c.finding != "") || !strings.Contains(got.Finding, c.finding) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

package grade_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func TestSearch(t *testing.T) {
	set := LocalTransform("$$seen", Key("*k"), TermVal(1))
	count := LocalTransform("$$seen", Key("*k"), NilToVal(0), Term(ops.Inc))
	for _, c := range []struct {
		name       string
		write      Stmt
		pstate     string
		search     grade.Search
		code, text string
	}{
		{"correct", set, "$$seen", grade.Search{Faults: true, Inputs: 20}, "", ""},
		{"outside the scope", count, "$$seen", grade.Search{}, "", ""},
		{"a fault", count, "$$seen", grade.Search{Faults: true}, "invariant", "The failure needs a fault"},
		{"another input", count, "$$seen", grade.Search{Inputs: 20}, "invariant", `2. `},
		{"the input of Main", Do(), "$$seen", grade.Search{}, "invariant", `"each key is seen" fails`},
		{"a wrong name", set, "$$sen", grade.Search{}, "cannot-check", `there is no PState "$$sen"`},
	} {
		m := Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*d", Random)
			s := topologies.Stream("s")
			s.DeclarePState("$$seen", MapSchema(String, Long))
			s.Source("*d", Keys("*k"), HashPartition("*k"), c.write)
		})
		c.search.Main = func(ctx context.Context) error {
			cl := NewCluster()
			defer cl.Close()
			if err := cl.Launch(ctx, m, Launch{Tasks: 2}); err != nil {
				return err
			}
			cl.Assume(invariant.AllKeys)
			cl.Invariant("each key is seen", func(s *invariant.State) error {
				want := map[string]int{}
				for _, r := range invariant.Sent[struct{ K string }](s) {
					want[r.K] = 1
				}
				return invariant.Diff(invariant.PState[map[string]int](s, c.pstate), want)
			})
			_, err := cl.Depot("M", "*d").Append(ctx, M{"k": "a"})
			return err
		}
		r := grade.Run(t.Context(), func(g *grade.T) {
			v := g.Search(c.search)
			g.Check("holds", func(k *grade.C) { k.NoViolation(v) })
		}, grade.Options{})
		if len(r.Checks) != 1 || r.Checks[0].Code != c.code || !strings.Contains(r.Checks[0].Finding, c.text) {
			t.Errorf("%s: got %+v", c.name, r)
		}
	}
}

// Main sends the new shape of a map only after the update, so no generated input has it before.
func TestSearchKeepsShapesWithTheirVersion(t *testing.T) {
	version := func(key string) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*d", Random)
			mb := topologies.Microbatch("mb")
			mb.DeclarePState("$$p", MapSchema(String, Long))
			mb.Source("*d", "%d", Invoke("%d").Out("*r"), ops.Get("*r", key).Out("*k"), HashPartition("*k"),
				LocalTransform("$$p", Key("*k"), TermVal(1)))
		})
	}
	main := func(ctx context.Context) error {
		c := NewCluster()
		defer c.Close()
		c.Assume(invariant.AllKeys)
		launched := c.Launch(ctx, version("old"), Launch{Tasks: 2})
		_, first := c.Depot("M", "*d").Append(ctx, M{"old": "a"})
		processed := c.WaitForMicrobatch(ctx, "M", "mb", 1)
		updated := c.Update(ctx, version("new"))
		_, second := c.Depot("M", "*d").Append(ctx, M{"new": "b"})
		c.Invariant("holds", func(*invariant.State) error { return nil })
		return errors.Join(launched, first, processed, updated, second)
	}
	r := grade.Run(t.Context(), func(g *grade.T) {
		v := g.Search(grade.Search{Main: main, Inputs: 100})
		g.Check("holds", func(k *grade.C) { k.NoViolation(v) })
	}, grade.Options{})
	if r.Status != grade.Passed {
		t.Errorf("got %+v", r)
	}
}

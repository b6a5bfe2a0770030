package grade_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestExtendAndBalanced checks that a source added by Extend can write to the module's PState, and that Balanced counts
// those writes.
func TestExtendAndBalanced(t *testing.T) {
	m := Module("M", func(_ *Setup, topologies *Topologies) {
		topologies.Stream("other")
		topologies.Stream("core").DeclarePState("$$p", MapSchema(String, Long))
	})
	for want, hop := range map[string]Stmt{"": HashPartition("*k"), "unbalanced": GlobalPartition()} {
		extended := grade.Extend(m, "$$p", func(setup *Setup, s *StreamTopology) {
			setup.DeclareDepot("*in", Random)
			s.Source("*in", "*k", hop, LocalTransform("$$p", Key("*k"), TermVal(1)))
		})
		r := grade.Run(t.Context(), func(g *grade.T) {
			g.Separately(func(g *grade.T) {
				c := g.Cluster()
				g.NoError("launch", c.Launch(g.Context(), extended, Launch{Tasks: 2}))
				for i := range 32 {
					_, err := c.Depot("M", "*in").Append(g.Context(), fmt.Sprint(i))
					g.NoError("append", err)
				}
				g.Balanced(2, "*in", "$$p")
			})
		}, grade.Options{})
		if got := r.Checks[len(r.Checks)-1]; len(r.Checks) != 3 || got.Code != want {
			t.Errorf("got %+v, want the code %q", r.Checks, want)
		}
	}
}

func TestVariables(t *testing.T) {
	got := grade.Variables(Do(Let(1).Out("*a__1"), If("*a__1", Let(L{"text"}).Out(Elems("*b")))))
	if want := []string{"*a__1", "*b"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

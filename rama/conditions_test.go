package rama_test

import (
	"context"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// A Select of one key emits exactly once, so its refusal must name another rule.
func TestRefusedConditionNamesItsCause(t *testing.T) {
	const async, emits = "cannot contain a Select or another asynchronous call", "must emit exactly once"
	places := map[string]func(any) Stmt{
		"Case":     func(x any) Stmt { return Cond(Case(x, Let(1))) },
		"Or":       func(x any) Stmt { return Or(false, x) },
		"ShadowIf": func(x any) Stmt { return ShadowIf("*v", ops.IsNil, x) },
	}
	calls := []struct {
		name string
		call *Expr
		want string // "" if the call is accepted
	}{
		{"Select", Select("$$p", Key("*v")), async},
		{"nested Select", ops.IsNil(Select("$$p", Key("*v"))), async},
		{"InvokeQuery", InvokeQuery("q"), async},
		{"Async", Async(func(context.Context) bool { return true }), async},
		{"DepotAppend", DepotAppend("*out", "*v"), async},
		{"AllowYield", LocalSelect("$$p", Key("*v")).AllowYield(), async},
		{"Explode", ops.Explode(L{1, 2}), emits},
		{"LocalSelect of all values", LocalSelect("$$p", MapVals), emits},
		{"LocalSelect of one key", LocalSelect("$$p", Key("*v")), ""},
	}
	for place, statement := range places {
		for _, c := range calls {
			t.Run(c.name+" in "+place, func(t *testing.T) {
				cluster := NewCluster(Seed(1))
				defer cluster.Close()
				err := cluster.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
					setup.DeclareDepot("*in", Random)
					setup.DeclareDepot("*out", Random)
					topologies.Query("q", In(), "*r", Let(1).Out("*r"), OriginPartition())
					s := topologies.Stream("t")
					s.DeclarePState("$$p", MapSchema(String, Long))
					s.Source("*in", "*v", statement(c.call))
				}), Launch{Tasks: 1})
				if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
					t.Errorf("got %v, want %q", err, c.want)
				}
			})
		}
	}
}

package rama_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func TestWarningsOfValuesWithoutEffect(t *testing.T) {
	const dropped, lost, idle = "result of", "earlier value", "select has no effect"
	again, use := ops.Inc("*n").Out("*n"), AckReturn("*n")
	for i, c := range []struct {
		want string
		body Stmt
	}{
		{dropped, Do(ops.Union(Set{1}, Set{"*n"}))},
		{dropped, If("*n", ops.Lt(ops.Inc("*n"), 3))},
		{dropped, Do(And("*n", true))},
		{"", Do(ops.Println("*n"), ops.Explode(L{1, 2}), Call(func(n int) int { return n }, "*n"))},
		{"", Do(And("*n", Call(func() bool { return true })))},
		{idle, LocalSelect("$$p", Key("*n"))},
		{idle, LocalSelect("$$p", Key("*n"), View(ops.IsNil))},
		{"", Do(LocalSelect("$$p", Must("*n")), LocalSelect("$$p", Key("*n"), Pred(ops.IsNil)), Select("$$p", Key("*n")))},
		{lost, Do(If("*n", again), use)},
		{lost, Do(If("*n", ops.Println()).Else(again), HashPartition(1), use)},
		{lost, Do(If("*n", If("*n", again)), use)},
		{lost, Do(Cond(Case("*n", again), Default()), use)},
		{lost, Do(If("*n", If("*n", again).Else(again)), use)},
		{lost, Do(If("*n", Cond(Case("*n", again), Default(If("*n", again).Else(again)))), use)},
		{lost, Do(If("*n", again, again), use)},
		{lost, Do(If("*n", again, If("*n", again)).Else(again), use)},
		{"", Do(If("*n", If("*n", again).Else(again), use), use)},
		{"", Do(If("*n", If("*n", again, use).Else(again, use)), use)},
		{"", Do(If("*n", If("*n", again).Else(again)).Else(again), use)},
		{"", Do(If("*n", again).Else(again), use)},
		{"", Do(If("*n", again, use), use)},
		{"", Do(If("*n", again).Else(Throw("no")), use)},
		{"", Do(If("*n", again, If("*n", Throw("no"))), use)},
		{"", Do(ShadowIf("*n", ops.IsNil, 0), again, use)},
	} {
		runenv.ForgetWarnings()
		cluster := NewCluster()
		err := cluster.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			s := topologies.Stream("s")
			s.DeclarePState("$$p", MapSchema(Long, Long))
			s.Source("*in", "*n", c.body)
		}), Launch{Tasks: 1})
		cluster.Close()
		got := runenv.ProbableMistakes()
		if err != nil || len(got) != min(1, len(c.want)) || len(got) > 0 && !strings.Contains(got[0].Text, c.want) {
			t.Errorf("case %d: want %q, got %v, %v", i, c.want, got, err)
		}
	}
	runenv.ForgetWarnings()
}

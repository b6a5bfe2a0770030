package grade_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestDiagnoseSign checks that DiagnoseSign detects "k" written in place of the variable "*k". It must not report
// intentional string literals, or values that happen to equal a variable's name.
func TestDiagnoseSign(t *testing.T) {
	names := MapSchema(String, FixedKeys{"n": Long, "last": String})
	count := func(key any) Stmt { return LocalTransform("$$n", Key(key, "n"), NilToVal(0), Term(ops.Inc)) }
	for name, c := range map[string]struct {
		record any
		body   []Stmt
		want   string
	}{
		"a partitioner":           {M{"k": "a"}, []Stmt{HashPartition("k"), count("*k")}, `"*k"`},
		"a key":                   {M{"k": "a"}, []Stmt{count("k")}, `"*k"`},
		"a value":                 {M{"k": "a"}, []Stmt{LocalTransform("$$n", Key("*k", "last"), TermVal("k"))}, `"*k"`},
		"an answer":               {M{"k": "a"}, []Stmt{AckReturn("k")}, `"*k"`},
		"all is well":             {M{"k": "a"}, []Stmt{HashPartition("*k"), count("*k"), AckReturn("*k")}, ""},
		"a field of that name":    {M{"k": "a"}, []Stmt{Let(1).Out("*n"), count("*k")}, ""},
		"a value that is a name":  {M{"k": "k"}, []Stmt{HashPartition("*k"), count("*k")}, ""},
		"a text that is no name":  {M{"k": "a"}, []Stmt{HashPartition("x"), count("x")}, ""},
		"a variable bound before": {M{"k": "a"}, []Stmt{ops.Str("*k", "!").Out("*id"), count("id")}, `"*id"`},
	} {
		m := Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			s := topologies.Stream("t")
			s.DeclarePState("$$n", names)
			s.Source("*in", Keys("*k"), c.body...)
		})
		found := false
		r := grade.Run(t.Context(), func(g *grade.T) {
			cluster := g.Cluster()
			g.NoError("launch", cluster.Launch(g.Context(), m, Launch{Tasks: 4}))
			_, err := cluster.Depot("M", "*in").Append(g.Context(), c.record)
			g.NoError("append", err)
			found = g.DiagnoseSign("n", "last")
			g.Check("it is well", func(k *grade.C) { k.True(!found, "it is not") })
		}, grade.Options{})
		got := r.Checks[len(r.Checks)-1]
		if found != (c.want != "") || found && (got.Code != "no-sign" || !strings.Contains(got.Finding, "did you mean "+c.want)) {
			t.Errorf("%s: %v %+v", name, found, got)
		}
	}
}

// TestDiagnoseSignOfDepot checks that DiagnoseSign notices when a learner writes HashBy("*k") instead of HashBy("k").
func TestDiagnoseSignOfDepot(t *testing.T) {
	for key, want := range map[string]bool{"k": false, "*k": true, "x": false, "*x": false} {
		m := Module("M", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", HashBy(key)) })
		r := grade.Run(t.Context(), func(g *grade.T) {
			cluster := g.Cluster()
			g.NoError("launch", cluster.Launch(g.Context(), m, Launch{Tasks: 4}))
			_, err := cluster.Depot("M", "*in").Append(g.Context(), M{"k": "a"})
			g.NoError("append", err)
			found := g.DiagnoseSign()
			g.Check("it is well", func(k *grade.C) { k.True(!found, "it is not") })
		}, grade.Options{})
		got := r.Checks[len(r.Checks)-1]
		if (got.Code == "sign-in-key") != want || want && !strings.Contains(got.Finding, `Did you mean HashBy("k")?`) {
			t.Errorf("%s: %+v", key, got)
		}
	}
}

package program_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// wrongAtB has an invariant that rejects any value under the key "b".
const wrongAtB = `package main
import (
	"context"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)
var _ = aggs.Sum
var next = func(n int) int { return n + 1 }
func isBig(n int) bool { return n > 15 }
func fill() Stmt { return LocalTransform("$$p", Key("*u"), TermVal(M{"a": 10, "b": 20, "c": 30})) }
func rows() Stmt { return ops.ExplodeMap(M{"a": 10, "b": 20, "c": 30}).Out("*k", "*x") }
%s
var App = Module("App", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	t := topologies.Microbatch("core")
	t.DeclarePState("$$p", MapSchema(String, MapSchema(String, Long).Subindexed()))
	t.Source("*in", "%%mb", Batch(Invoke("%%mb").Out("*u"), HashPartition("*u"),
		%s))
})
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	c.Launch(ctx, App, Launch{Tasks: 1})
	c.Invariant("no b", func(s *invariant.State) error {
		b := invariant.PState[map[string]map[string]int](s, "$$p")["ada"]["b"]
		return invariant.Diff(map[string]map[string]int{"ada": {"b": b}}, map[string]map[string]int{})
	})
	c.Depot("App", "*in").Append(ctx, "ada")
	return c.WaitForMicrobatch(ctx, "App", "core", 1)
}`

func TestReviewTracesTheWrongElement(t *testing.T) {
	t.Parallel()
	const write = "\n" + `LocalTransform("$$p", Key("*u", "*k"), TermVal("*v"))`
	const cached = `var cached = func(m map[int]int) func(int) int { return func(n int) int { m[n]++; return n } }(map[int]int{})`
	cases := []struct{ name, declarations, body, want, not string }{
		{"MapVals", "", `fill(), LocalTransform("$$p", Key("*u"), MapVals, Pred(isBig), Term(next))`,
			"isBig(20) returned true in call 2 of 3; next(20) returned 21 in call 1 of 2", "returned 31"},
		{"MultiPath", "", `LocalTransform("$$p", Key("*u"), MultiPath(Path(Key("a"), NilToVal(1), Term(next)), Path(Key("b"), TermVal(5))))`,
			"wrote 5", "returned 2"},
		{"select", "", `fill(), LocalSelect("$$p", Key("*u"), MapVals, Pred(isBig), View(ops.Minus, 10)).Out("*v"),
Filter(ops.Eq("*v", 10)), Let("b").Out("*k"),` + write, "isBig(20) returned true", "isBig(10)"},
		{"group", "", `rows(), GroupBy(Vars("*u", "*k"), aggs.Sum("*x").Out("*v")),` + write, "*x = 20 (row 2 of 3)", "*x = 30"},
		{"join", "", `rows(), HashPartition("*k"), Gen(),
ops.ExplodeMap(M{"b": 2, "c": 3}).Out("*k", "*v"), HashPartition("*k"), ops.Inc("*x").Out("*y"), HashPartition("*u"),` + write,
			`*k = "b", *v = 2`, `*k = "c"`},
		{"closure with a cache", cached, `rows(), Call(cached, "*x").Out("*v"),` + write, "cannot reset the variable cached", "m[n]"},
		{"closure with a counter", strings.Replace(cached, "return n", "return m[n]", 1), `rows(), Call(cached, "*x").Out("*v"),` + write,
			"gave other results", "wrote"},
	}
	for _, c := range cases[:suite.Few(t, 1, len(cases))] {
		file := filepath.Join(t.TempDir(), "main.go")
		if err := os.WriteFile(file, fmt.Appendf(nil, wrongAtB, c.declarations, c.body), 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := program.Review(t.Context(), file, program.ReviewOptions{})
		if err != nil {
			t.Fatal(err)
		}
		trace := ""
		for _, f := range r.Findings {
			if f.Code == "invariant" {
				trace = fmt.Sprint(f.Trace)
			}
		}
		if !strings.Contains(trace, c.want) || strings.Contains(trace, c.not) {
			t.Errorf("%s: want %q and not %q in %s (problems: %v)", c.name, c.want, c.not, trace, r.Problems)
		}
	}
}

// manyKeys runs its statements for three people in each of two records.
const manyKeys = `package main
import (
	"context"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)
var App = Module("App", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy("id"))
	t := topologies.Stream("core")
	t.DeclarePState("$$seen", MapSchema(String, Long))
	t.DeclarePState("$$p", MapSchema(String, Long))
	t.Source("*in", Keys("*id", "*people"),
		%s,
		ops.Explode("*people").Out("*who"),
		%s)
})
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	c.Launch(ctx, App, Launch{Tasks: 4})
	c.Depot("App", "*in").Append(ctx, M{"id": "r1", "people": L{"alice", "bob", "carol"}})
	c.Depot("App", "*in").Append(ctx, M{"id": "r2", "people": L{"dave", "erin", "frank"}})
	for _, who := range []string{"alice", "bob", "carol", "dave", "erin", "frank"} {
		c.PState("App", "$$p").SelectOne(ctx, Key(who))
	}
	return nil
}`

func TestFindingHasOneSubject(t *testing.T) {
	t.Parallel()
	const (
		hop  = `HashPartition("*who"),` + "\n"
		set  = `LocalTransform("$$p", Key("*who"), TermVal(1))`
		add  = `LocalTransform("$$p", Key("*who"), NilToVal(0), Term(ops.Inc))`
		once = `LocalSelect("$$seen", Key("*id"), Pred(ops.IsNil)),
			LocalTransform("$$seen", Key("*id"), TermVal(1))`
	)
	cases := []struct{ code, guard, body string }{
		{"wrong-task", "Filter(true)", set}, {"not-idempotent", "Filter(true)", hop + add}, {"lost-work", once, hop + set},
	}
	place := regexp.MustCompile(`\$\$p\["\w+"\]`)
	for _, c := range cases[:suite.Few(t, 1, len(cases))] {
		file := filepath.Join(t.TempDir(), "main.go")
		if err := os.WriteFile(file, fmt.Appendf(nil, manyKeys, c.guard, c.body), 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := program.Review(t.Context(), file, program.ReviewOptions{})
		if err != nil || len(r.Findings) == 0 || r.Findings[0].Code != c.code {
			t.Fatalf("want %s, got %+v, %v", c.code, r, err)
		}
		f := r.Findings[0]
		statement, _ := decidingStep(f.Trace)
		subject := place.FindString(f.Text)
		shown := place.FindString(statement.Text)
		isRelated := shown == subject
		if c.code == "lost-work" { // the write has not run, so the guard is shown
			isRelated = shown == "" && strings.Contains(statement.Text, `Key("r1")`)
		}
		if subject == "" || !isRelated || place.FindString(f.History) != subject {
			t.Errorf("%s has several subjects:\n%s\n%s\n%s", c.code, f.Text, statement.Text, f.History)
		}
	}
}

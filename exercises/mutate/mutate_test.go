//go:build medium

package mutate

import (
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"
)

const header = `package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)
`

func keysOf(t *testing.T, start, solution string) []string {
	t.Helper()
	mutants, err := Mutants([]byte(start), []byte(solution))
	if err != nil {
		t.Fatal(err)
	}
	var keys []string
	for _, m := range mutants {
		if _, err := parser.ParseFile(token.NewFileSet(), "main.go", m.Text, 0); err != nil {
			t.Errorf("%s: %v", m.Key, err)
		}
		keys = append(keys, m.Key)
	}
	return keys
}

func TestOperators(t *testing.T) {
	for _, c := range []struct {
		code string
		want []string
	}{
		{`setup.DeclareDepot("*a", HashBy("id")); setup.DeclareDepot("*b", Random)`, []string{`random-depot in f: "*a"`}},
		{`s.Source("*a", "*x", HashPartition("*x"), AckReturn("*x"))`, []string{
			`drop-partitioner in *a: HashPartition("*x")`, `drop-write in *a: AckReturn("*x")`,
		}},
		{`On(Bid{}, b, LocalSelect("$$p", All).Out("*x"), LocalTransform("$$p", None), GlobalPartition(), LocalClear("$$p"))`,
			[]string{
				`drop-write in Bid: LocalTransform("$$p", ...)`, `drop-partitioner in Bid: GlobalPartition()`,
				`drop-write in Bid: LocalClear("$$p")`, `insert-hop in Bid: before LocalTransform("$$p", ...)`,
			}},
		// Expect no mutant that inserts a hop between these writes. A microbatch commits both writes atomically, with
		// or without a hop.
		{`mb.Source("*a", "%a", LocalClear("$$p"), LocalClear("$$p"))`, []string{
			`drop-write in *a: LocalClear("$$p")`, `drop-write in *a: LocalClear("$$p") #2`,
		}},
		{`Path(Must(k), PredGt(n))`, []string{
			`swap-must-key in f: Must(k) -> Key(k)`, `shift-bound in f: PredGt(n) -> PredGe(n)`,
			`remove-guard in f: PredGt(n) -> Stay`,
		}},
		{`If(a, Filter(ops.Lt(x, y))).Else()`, []string{
			`remove-guard in f: a -> true`, `remove-guard in f: a -> false`, `remove-guard in f: Filter(ops.Lt(x, y))`,
			`shift-bound in f: ops.Lt(x, y) -> ops.Le(x, y)`,
		}},
		{`if a < b { seen[a] = x }`, []string{
			`remove-guard in f: a < b -> true`, `remove-guard in f: a < b -> false`, `shift-bound in f: a < b -> a <= b`,
			`drop-write in f: seen[a] = x`,
		}},
		{`g(n-0)`, []string{`shift-bound in f: n-0 -> n-(-1)`, `shift-bound in f: n-0 -> n-1`}},
		{`g(-1)`, []string{`shift-bound in f: g(-1) -> g(-2)`, `shift-bound in f: g(-1) -> g(0)`}},
		{`g(RangeOptions{IncludeEnd: true}, SourceOptions{Retry: AllAfter})`, []string{
			`shift-bound in f: IncludeEnd: true -> IncludeEnd: false`,
			`default-retry in f: Retry: AllAfter -> Retry: Individual`,
		}},
		{`if err != nil { return 0, err }`, nil},
	} {
		if got := keysOf(t, header, header+"func f() {\n"+c.code+"\n}\n"); !slices.Equal(got, c.want) {
			t.Errorf("%s\ngot  %q\nwant %q", c.code, got, c.want)
		}
	}
}

func TestOnlyWrittenCodeIsMutated(t *testing.T) {
	start := header + "var given = Key(a)\n"
	got := keysOf(t, start, start+"var written = Key(b)\nfunc Main() { Key(c) }\n")
	if want := []string{"swap-must-key in written: Key(b) -> Must(b)"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestKeysSurviveUnrelatedEdits(t *testing.T) {
	before := keysOf(t, header, header+"var p = Path(Key(a, b))\n")
	after := keysOf(t, header, header+"var other = Key(a, b)\n\nvar p = Path(\nAll,\nKey(\na, // first\nb,\n),\n)\n")
	if len(before) != 1 || !slices.Contains(after, before[0]) {
		t.Errorf("the keys were %q and are now %q", before, after)
	}
}

func TestQualifiedImport(t *testing.T) {
	mutants, err := Mutants(nil, []byte("package main\nimport r \""+ramaPath+"\"\nvar p = r.PredEq(x)\n"))
	if want := "var p = [-r.PredEq(x)-]{+r.Stay+}"; err != nil || len(mutants) != 1 || mutants[0].Diff != want {
		t.Errorf("got %v, %v; want one mutant, %s", mutants, err, want)
	}
}

func TestParseEquivalents(t *testing.T) {
	entries, problems := parseEquivalents("f", strings.Join([]string{
		"# comment", "mutant: a", "mutant: b: x #2\r", "reason: one", "  two", "",
		"mutant: a", "mutant: c", "reason:", "stray", "mutant: d",
	}, "\n"))
	if want := []equivalent{{"a", "one two", 2}, {"b: x #2", "one two", 3}}; !slices.Equal(entries, want) {
		t.Errorf("got %v, want %v", entries, want)
	}
	want := []string{
		"f:7: the mutant is already listed on line 2", "f:10: unexpected line", "f:8: the mutant has no reason",
		"f:11: the mutant has no reason",
	}
	if !slices.EqualFunc(problems, want, strings.HasPrefix) {
		t.Errorf("got %q, want %q", problems, want)
	}
}

func TestGivenBodyOfAWrittenCall(t *testing.T) {
	file := func(first string) string {
		return header + "func f() {\n" + first + "\nHashPartition(\"*x\"),\n)\nb.Source(\"*b\", \"*y\", AllPartition())\n}\n"
	}
	got := keysOf(t, file(`s.Source("*a", "*x",`), file(`mb.Source("*a", "%a",`))
	if want := []string{`drop-partitioner in *a: HashPartition("*x")`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

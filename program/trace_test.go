package program_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// traceOf grades the solution of an exercise after some replacements, and returns the first failed check.
func traceOf(t *testing.T, g *program.Grader, id, more string, replacements ...string) (grade.Check, string) {
	t.Helper()
	e := exercises.All().Find(id)
	text := strings.NewReplacer(replacements...).Replace(string(e.Solution)) + more
	v, err := g.Grade(t.Context(), e, []byte(text), exercises.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range v.Checks {
		if c.Status == grade.NotYet && c.Trace != nil {
			if len(*c.Trace) > history.MaxSteps {
				t.Errorf("the trace is too long: %v", *c.Trace)
			}
			return c, fmt.Sprint(*c.Trace)
		}
	}
	t.Fatalf("no trace: %+v", v.Result)
	return grade.Check{}, ""
}

func TestTraceOfGoFunctions(t *testing.T) {
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	cases := []struct {
		name, body string
		want       []string // a leading ! negates
	}{
		{"branches", `
	if n > 100 {
		n = 100
	} else if m := n % 2; m == 0 {
		n += 2
	}
	switch {
	case n < 0:
		return 0
	case n > 1:
		return n
	}
	return -1`, []string{"false, with n = 4", "true, with m = 0", "n += 2  n = 6", "true, with n = 6", "returned 6", "!n = 100", "!-1"}},
		{"package variable", "\n calls++\n return n + 1 + calls", []string{"calls = 5", "returned 12"}},
		{"panic", "\n var p *struct{ N int }\n if p != nil && p.N > 0 {\n return 0\n }\n return p.N", []string{"false, with p = a nil pointer", "(marked)"}},
		{"long loop", `
	sum := []int{}
	for i := range 1_000_000 {
		sum = append(sum, i)
	}
	return len(sum)`, []string{"iteration 100 of 1000000", "sum = [0 1 2 ", "returned 1000000"}},
		{"recursion", "\n if n < 2000 {\n return next(n + 1)\n }\n return n", []string{"false, with n = 2000", "returned 2000"}},
		{"huge and cyclic values", `
	type node struct{ text string; next *node }
	a := &node{text: strings.Repeat("x", 1<<20)}
	a.next = a
	defer fmt.Print("not again")
	return 7`, []string{`a = node{"xxx`, "returned 7"}},
		{"many lines", strings.Repeat("\n n++", 40) + "\n return n", []string{"lines of Go omitted", "returned 120"}},
		{"return from a long loop", `
	for i := 0; ; i++ {
		if i == 4999 {
			return i
		}
	}`, []string{"iteration 5000 of 5000", "earlier lines were not recorded", "returned 4999"}},
		{"jump out of a long loop", `
outer:
	for range 2 {
		for i := range 500 {
			if i == 400 {
				break outer
			}
		}
	}
	return 9`, []string{"iteration 100 of at least 101", "reached its limit"}},
		{"deep recursion", "\n if n%50_000 == 49_999 {\n return 0\n }\n return next(n + 1)", []string{"reached its limit", "!true"}},
		{"base case", "\n if n == 5 {\n return 0\n }\n return next(n + 1)", []string{"5 levels deeper", "true, with n = 5"}},
		{"goroutine", `
	done := make(chan int)
	go func() { done <- n + 7 }()
	return <-done`, []string{"the program uses goroutines", "!done <- n + 7  "}},
		{"operands that do not exist", `
	m, list := map[any]int{}, []int{1}
	var key any = list
	if n < 0 && (list[n+5] > 0 || list[7] > 0 || m[key] > 0) {
		return 0
	}
	list[0] = 8
	return 8`, []string{"false, with n = 8", "list[0] = 8", "!list[7] ="}},
		{"a target that moves", `
	a, i, names := []int{1, 2}, 0, map[int]string{}
	a[i], i = 9, i+1
	names[len(names)] = "ada"
	return a[0]`, []string{"a = [9 2], i = 1", `names = {0: "ada"}`}},
		{"a panic in a loop", `
	for _, v := range []int{1, 0, 2} {
		n = n / v
		n++
	}
	return n`, []string{"iteration 2 of at least 2, with v = 0", "failed here", "!v = 1"}},
		{"an operand beside a call", `
	bump := func() int { n = 40; return n }
	if n == bump() {
		n++
	}
	return 7`, []string{"n == bump()", "!with n = 7"}},
		{"values that look alike", `
	var x any = 3.0
	a, b := strings.Repeat("x", 90)+"one", strings.Repeat("x", 90)+"two"
	if x == 3 || a == b {
		n++
	}
	return 7`, []string{"false, with x = 3.0", `xone", b = `}},
		{"a condition with an effect", `
	bump := func() bool { n = 40; return true }
	if bump() && n == 40 {
		return 9
	}
	return 0`, []string{"n == 40  true", "!with n = 9"}},
		{"iterator, defer and recover", `
	defer func() { recover() }()
	for word := range strings.SplitSeq("a b", " ") {
		n += len(word)
	}
	panic(n)`, []string{`iteration 2 of 2, with word = "b"`, "n = 2", "recover()"}},
	}
	for _, c := range cases[:suite.Few(t, 3, len(cases))] {
		if (c.name == "long loop" || c.name == "deep recursion") && !suite.Long() {
			continue
		}
		more := "\nvar calls int\nvar _ = strings.Repeat\nfunc next(n int) int {" + c.body + "\n}\n"
		_, trace := traceOf(t, g, "first-module", more, "ops.Inc", "next", `"fmt"`, `"fmt"; "strings"`,
			`"github.com/ramaworkshop/ramaworkshop/rama/ops"`, "")
		for _, want := range c.want {
			if text, negated := strings.CutPrefix(want, "!"); strings.Contains(trace, text) == negated {
				t.Errorf("%s: want %q in %s", c.name, want, trace)
			}
		}
	}
}

func TestTraceHasLinesOutsideTheJournal(t *testing.T) {
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	cases := []struct{ id, right, wrong, want string }{
		{"four-queries", "PredGt(2)", "PredGt(1)", "return Path(MapVals, MapVals, Selected("},
		{"build-the-value", "L{0, 8}", "L{0, 9}", "b1 from nil to [0 9]"},
		{"cart-total", `HashPartition("*customer")`, "GlobalPartition()", "GlobalPartition()  to task 0"},
		{"explode-map", "\n\t" + `Emit("*key", "*value")`, "\n\t" + `Emit("*value", "*key")`, `emitted 3, "c"`},
		{"create-user", `If(ops.IsNil("*since"),`, `Filter("*first"), If(ops.IsNil("*since"),`, "did not run"},
	}
	for _, c := range cases[:suite.Size(2, len(cases))] {
		if _, trace := traceOf(t, g, c.id, "", c.right, c.wrong); !strings.Contains(trace, c.want) {
			t.Errorf("%s: want %q in %s", c.id, c.want, trace)
		}
	}
}

func TestTraceAttributesEffects(t *testing.T) {
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	const sum, lastWrite = `aggs.Sum(ops.Times("*cents", "*amount"))`, `Key("b0", "c1"), TermVal(L{"x", "y"})`
	callsNext := []string{"ops.Inc", "next", `"github.com/ramaworkshop/ramaworkshop/rama/ops"`, ""}
	cases := []struct {
		name, id, more string
		edits          []string
		// These patterns apply to the finding, followed by a line "depth code => text" for each step. The line of the
		// deciding statement starts with ">".
		want, not string
	}{
		{
			name: "aggregator", id: "cart-total", edits: []string{"aggs.Sum", "aggs.Max"},
			want: `collected on task \d.*\n>1 aggs.Max.* => result: \*total = 1600`, not: `>1 LocalSelect`,
		},
		{
			name: "two aggregators", id: "cart-total",
			edits: []string{"aggs.Sum", "aggs.Max", `.Out("*total"),`, `.Out("*total"),
				aggs.Count().Out("*n"),`},
			want: `>1 aggs.Max.*\n1 aggs.Count.* => result: \*n = 3`, not: `>1 aggs.Count`,
		},
		{
			name: "aggregator without rows", id: "cart-total", edits: []string{"MapVals)", `Must("none"))`},
			want: `>1 LocalSelect.*stopped.*\n1 aggs.Sum.* => result: \*total = 0`, not: `collected`,
		},
		{
			name: "temporary PState", id: "cart-total",
			edits: []string{sum, `aggs.Sum("*cost")`, "OriginPartition(),", `
				LocalTransform("$$total$$", TermVal(ops.Plus("*cents", "*amount"))),
				LocalTransform("$$total$$", PredLt(0), TermVal(0)),
				LocalSelect("$$total$$", Stay).Out("*cost"),
				LocalClear("$$total$$"),
				OriginPartition(),`},
			want: `\$\$total\$\$: wrote 404\n.*: still 404\n.*cost = 404\n.*: changed 404 to nil`, not: `omitted`,
		},
		{
			name: "two batches", id: "exactly-once",
			edits: []string{
				`"time"`, `"time"; "github.com/ramaworkshop/ramaworkshop/rama/aggs"`,
				`Invoke("%plays")`, `Batch(Invoke("%plays")`,
				`HashPartition("*song"),`, `GroupBy("*song", aggs.Count().Out("*n")),`,
				`HashPartition("*listener"),`, `), Batch(Invoke("%plays").Out(Keys("*listener")),
					GroupBy("*listener", aggs.Count().Out("*n")),`,
				`"*song"), NilToVal(0), Term(ops.Inc)`, `"*song"), NilToVal(0), Term(ops.Plus, "*n")`,
				`"*listener"), NilToVal(0), Term(ops.Inc)`, `"*listener"), NilToVal(1), Term(ops.Plus, "*n"))`,
			},
			want: `(?s)"alice", collected.*result: \*listener = "alice", \*n = 1.*>1 LocalTransform`,
			not:  `song = "\w+", collected`,
		},
		{
			name: "Term on the root", id: "build-the-value",
			edits: []string{
				`"fmt"`, `"fmt"; "github.com/ramaworkshop/ramaworkshop/rama/ops"`,
				lastWrite, `Term(ops.Merge, M{"b0": M{"c1": L{"x", "y"}}})`,
			},
			want: `>1 .* => \$\$test: b0 from .* to {"c1"`, not: `=> .*(removed|A0)`,
		},
		{
			name: "keys removed from the root", id: "build-the-value",
			edits: []string{lastWrite, `TermVal(M{"b0": M{}})`},
			want:  `a0 from .* to \(absent\)`, not: `=> .*removed`,
		},
		{
			name: "library call in the function of a path", id: "four-edits",
			edits: []string{"All, PredEq(3), None", "All, Term(zero)"},
			more:  "func zero(x any) any {\n if Equal(x, 3) {\n return 0\n }\n return x\n}",
			want:  `>1 return Path.* => .*\$\$test`, not: `(Equal.*|return \w) => .*\$\$test`,
		},
		{
			name: "library call in the function of a transform", id: "build-the-value",
			edits: []string{`TermVal(L{"x", "y"})`, "Term(list)"},
			more:  "func list(x any) any {\n same := Equal(x, 3)\n return L{same}\n}",
			want:  `>1 return p.Transform.* => .*\$\$test\["b0"\]`, not: `same.* => .*\$\$test`,
		},
		{
			name: "panic with defer", id: "first-module", edits: callsNext,
			more: "func next(n int) (out int) {\n defer func() {\n out++\n }()\n return 1 / n\n}",
			want: `(?s), in next;.*\n2 return 1 / n => failed here\n2 out\+\+`, not: `(?s)a function in|1 / n.*1 / n`,
		},
		{
			name: "panic in a deferred function", id: "first-module", edits: callsNext,
			more: "func next(n int) int {\n defer func() {\n n++\n }()\n defer func() {\n n = 1 / n\n }()\n return n\n}",
			want: `(?s)in a function in next, called by next;.*\n2 n = 1 / n => failed here\n2 n\+\+`,
			not:  `(?s)1 / n.*1 / n`,
		},
		{
			name: "panic after a recursive call", id: "first-module", edits: callsNext,
			more: "func next(n int) int {\n if n == 1 {\n return 0\n }\n return 1 / next(n+1)\n}",
			want: `(?s)failed here.*returned 0`, not: `(?s)1 / next.*1 / next`,
		},
	}
	for _, c := range cases[:suite.Few(t, 1, len(cases))] {
		check, _ := traceOf(t, g, c.id, c.more, c.edits...)
		text := check.Finding + "\n"
		for _, s := range *check.Trace {
			if s.Deciding {
				text += ">"
			}
			text += fmt.Sprintln(s.Depth, s.Code, "=>", s.Text)
		}
		if !regexp.MustCompile(c.want).MatchString(text) || regexp.MustCompile(c.not).MatchString(text) {
			t.Errorf("%s: want %#q and not %#q in\n%s", c.name, c.want, c.not, text)
		}
	}
}

func TestTraceFollowsOneRow(t *testing.T) {
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	const declarations = `
var sizes = GoOp("sizes", func(emit Emitter) {
	for _, size := range []int{10, 20, 30} {
		emit("", size)
	}
})
var down = RamaOp("down", In("*n"), If(ops.Gt("*n", 0), Self(ops.Dec("*n")), Emit()).Else(Emit(), Emit()))
func isBig(name string) bool { return len(name) > 9 }
`
	cases := []struct{ before, want, not string }{
		{`sizes.Call().Out("*size"),
Filter(ops.Lt("*size", 30)),`, "iteration 2 of 3, with size = 20", "size = 10"},
		{`Cond(
Case(Call(isBig, "*name")),
Case(true, ops.Range(0, 2))),`, `isBig("alice") returned false`, "returned false; true"},
		{`AllPartition(),
HashPartition("*name"),`, "row 4 of 4", "no partitioner"},
		{`down.Call(1000),`, "of 1001", "no trace"},
	}
	for _, c := range cases[:suite.Few(t, 1, len(cases))] {
		_, trace := traceOf(t, g, "first-module", declarations, "LocalTransform(", c.before+"\nLocalTransform(")
		if !strings.Contains(trace, c.want) || strings.Contains(trace, c.not) {
			t.Errorf("want %q and not %q in %s", c.want, c.not, trace)
		}
	}
}

// The search for empty reads repeats the run. These answers survive only the first one.
func TestVerdictSurvivesItsExplanation(t *testing.T) {
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	e := exercises.All().Find("first-module")
	endings := []string{"new(sync.Mutex).Unlock()", "for {}"}
	for _, ending := range endings[:suite.Size(1, len(endings))] {
		text := strings.NewReplacer("ops.Inc", "next", `"fmt"`, `"fmt"; "sync"`).Replace(string(e.Solution)) + `
var _, _ = ops.Inc, sync.OnceFunc
var next = func(calls int) func(int) int {
	return func(n int) int {
		if calls++; calls > 5 {
			` + ending + `
		}
		return n + 2
	}
}(0)`
		v, err := g.Grade(t.Context(), e, []byte(text), exercises.Options{})
		isAboutCount := func(c grade.Check) bool { return c.Name == "alice is counted" && c.Got == "6" }
		if err != nil || v.Status != grade.NotYet || !slices.ContainsFunc(v.Checks, isAboutCount) {
			t.Errorf("%s: %v, %+v", ending, err, v)
		}
	}
}

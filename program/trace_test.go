package program_test

import (
	"fmt"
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
		{"differs", "\n calls++\n return n + 1 + calls", []string{"ran differently when it was repeated", "!calls ="}},
		{"panic", "\n var p *struct{ N int }\n if p != nil && p.N > 0 {\n return 0\n }\n return p.N", []string{"false, with p = nil", "(marked)"}},
		{"long loop", `
	sum := []int{}
	for i := range 1_000_000 {
		sum = append(sum, i)
	}
	return len(sum)`, []string{"1000000 iterations", "sum = [0, 1, 2,", "returned 1000000"}},
		{"recursion", "\n if n < 2000 {\n return next(n + 1)\n }\n return n", []string{"false, with n = 2000", "returned 2000"}},
		{"huge and cyclic values", `
	type node struct{ text string; next *node }
	a := &node{text: strings.Repeat("x", 1<<20)}
	a.next = a
	defer fmt.Print("not again")
	return 7`, []string{`a = {text: "xxx`, "returned 7"}},
		{"many lines", strings.Repeat("\n n++", 40) + "\n return n", []string{"more lines ran", "returned 120"}},
	}
	for _, c := range cases[:suite.Size(3, len(cases))] {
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
		{"build-the-value", "L{0, 8}", "L{0, 9}", "b1 nil → [0 9]"},
		{"cart-total", `HashPartition("*customer")`, "GlobalPartition()", "GlobalPartition()  → task 0"},
		{"explode-map", "\n\t" + `Emit("*key", "*value")`, "\n\t" + `Emit("*value", "*key")`, `emitted [], "b"`},
		{"create-user", `If(ops.IsNil("*since"),`, `Filter("*first"), If(ops.IsNil("*since"),`, "did not run"},
	}
	for _, c := range cases[:suite.Size(2, len(cases))] {
		if _, trace := traceOf(t, g, c.id, "", c.right, c.wrong); !strings.Contains(trace, c.want) {
			t.Errorf("%s: want %q in %s", c.id, c.want, trace)
		}
	}
}

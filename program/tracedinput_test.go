package program_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func TestTraceIsOfTheCheckedInput(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	cases := []struct {
		id, old, new string
		trace        string // "" for no trace
		finding      string
	}{
		{"four-queries", "All, Pred(isNumber)", "Pred(isNumber), All", "[9 3 6]", "The result is incorrect."},
		{"four-queries", "v.(int64)", "v.(int)", "9, 3, 6", "int64(6)"},
		{"four-queries", "Pred(isNumber)", "Pred(isNumber), PredLt(1000)", "selected [0 0 2 4", "works for the example value"},
		{"fib", `ops.Minus("*n", 2)`, `ops.Minus("*n", 3)`, "4 in *calls", "starts with [1 1 2 3 4 6]"},
		{"explode-map", `ops.Seq("*m")`, `ops.Next(ops.Seq("*m"))`, `{"a": 1, "b": 2, "c": 3} in *maps`, ""},
		{"arithmetic", "ops.Minus(", "ops.Plus(", "L{1, 2} in *calls", ""},
		{"route-selects", "Key(key), NilToVal(0)", "Key(key)", "", "never seen"},
	}
	for _, c := range cases {
		e := exercises.All().Find(c.id)
		text := strings.ReplaceAll(string(e.Solution), c.old, c.new)
		v, err := g.Grade(t.Context(), e, []byte(text), exercises.Options{})
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(v.Checks, func(k grade.Check) bool { return k.Status == grade.NotYet })
		if i < 0 {
			t.Errorf("%s with %s: no check failed: %+v", c.id, c.new, v.Result)
			continue
		}
		failed, trace := v.Checks[i], ""
		if failed.Trace != nil {
			trace = fmt.Sprint(*failed.Trace)
		}
		if !strings.Contains(trace, c.trace) || c.trace == "" && trace != "" {
			t.Errorf("%s with %s: the trace is %s, want %q", c.id, c.new, trace, c.trace)
		}
		if !strings.Contains(failed.Finding, c.finding) {
			t.Errorf("%s with %s: the finding is %q, want %q", c.id, c.new, failed.Finding, c.finding)
		}
	}
}

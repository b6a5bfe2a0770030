package interp_test

import (
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

func TestCallConventions(t *testing.T) {
	const file = "package main\nimport . %q\nimport %q\nvar _ = ops.Inc\nfunc main() {}\n" +
		"func f(setup *Setup, s *StreamTopology) { %s }"
	for _, c := range []struct{ code, want string }{
		{`ops.Eq("*a", "*b", 1)`, `…And(ops.Eq("*a", "*b"), ops.Eq("*b", 1))`},
		{`ops.Eq(1, 2, ops.Eq(3, 4))`, `…And(ops.Eq(1, 2), ops.Eq(2, ops.Eq(3, 4)))`},
		{`ops.Lt(0, "*i", 9)`, `…And(ops.Lt(0, "*i"), ops.Lt("*i", 9))`},
		{`ops.Div(ops.Div(1), 2)`, `ops.Div takes (a, b), but this call has 1 argument`},
		{`Term(append, 1)`, `…write ops.Conj`},
		{`_ = len`, `…must be called`},
		{`Path(All, Filter(ops.IsEven))`, `…pass a function to Pred`},
		{`setup.DeclareDepot("*d", Random).Global()`, `…the option Global as the last argument of DeclareDepot`},
		{`s.DeclarePState("$$p", Long).Subindexed()`, `…on a nested schema…`},
		{`setup.DeclareDepot("*d", Random).DeclareDepot("*e", Random)`, `…a separate statement`},
	} {
		text := fmt.Appendf(nil, file, interp.DSL, interp.DSL+"/ops", c.code)
		_, problems := interp.Check([]interp.File{{Name: "main.go", Text: text}}, interp.CheckOptions{})
		if len(problems) != 1 || !matchesPattern(problems[0].Message, c.want) {
			t.Errorf("%s: got %v, want %s", c.code, problems, c.want)
		}
	}
}

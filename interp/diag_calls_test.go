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
		{`s.DeclarePState("$$p", Map(String, Long))`, `…write MapSchema(String, Long)`},
		{`s.DeclarePState("$$p", MapSchema(String, List(Long)))`, `…write ListSchema(Long)`},
		{`s.DeclarePState("$$p", Long(0))`, `…write it without arguments`},
		{`s.Source("*d", AllAfter, Keys("*a"))`, `…SourceWith(SourceOptions{Depot: "*d", Retry: AllAfter}, ...)`},
		{`s.Source("*d", "*a", NoRetry)`, `…SourceWith(SourceOptions{Depot: "*d", Retry: NoRetry}, ...)`},
		{`type T struct{ ToID, N int }; Let(T{ToID: "*a", N: "*n"})`, `…Make(T{}, M{"toID": "*a", "n": "*n"})`},
		{"type T struct{ A string; B int `rama:\"c\"` }; Let(T{\"*a\", \"*b\"})", `…Make(T{}, M{"a": "*a", "c": "*b"})`},
		{`MultiPath(Key("a"), TermVal(1))`, `…write Path(Key("a"), TermVal(1))`},
		{`s.Source("*d", "*a", return "*a")`, `…AckReturn(value)…`},
		{`s.Source("*d", "*a", LocalFn("%f", In(), Emit(")")), If("*a", return 1))`, `…AckReturn(value)…`},
		{`s.Source("*d", "*a", LocalFn("%f", In(), return 1))`, `…use Emit(value)`},
		{`s.SourceWith(SourceOptions{Depot: "*d", ID: "x"}, "%a", return 1)`, `…returns nothing…`},
	} {
		text := fmt.Appendf(nil, file, interp.DSL, interp.DSL+"/ops", c.code)
		_, problems := interp.Check([]interp.File{{Name: "main.go", Text: text}}, interp.CheckOptions{})
		if len(problems) != 1 || !matchesPattern(problems[0].Message, c.want) {
			t.Errorf("%s: got %v, want %s", c.code, problems, c.want)
		}
	}
}

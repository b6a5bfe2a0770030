package workshop

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/handlers"
)

// TestCopyHandler is here, so that package handlers needs no test binary with the interpreter.
func TestCopyHandler(t *testing.T) {
	type version struct{ imports, setup, body, decls, beside string }
	parse := func(v version) *handlers.Source {
		return handlers.Parse(exercises.File{Name: "main.go", Text: fmt.Appendf(nil, `package main
import . "github.com/ramaworkshop/ramaworkshop/rama"
%s
type T struct{}
var App = Module("App", func(setup *Setup, ts *Topologies) {
	%s
	ts.Stream("s").Source("*d", "*r", SubSource("*r", On(T{}, Keys(), %s)))
})
%s`, v.imports, v.setup, v.body, v.decls)}, exercises.File{Name: "more.go", Text: []byte("package main\n" + v.beside)})
	}
	for name, c := range map[string]struct {
		into, from version
		want       string // "" if the copy is refused
	}{
		"helper in another file": {
			from: version{body: "Call(f)", beside: "import \"math/rand/v2\"\n// f rolls.\nfunc f() int { return rand.Int() }"},
			want: "// f rolls.\nfunc f()",
		},
		"type, method and constants": {
			from: version{body: "Let(b.twice())", decls: "type (n int)\nconst (a n = iota; b)\nfunc (x n) twice() int { return int(2*x) }"},
			want: "const (a n = iota; b)",
		},
		"indirect conflict": {
			into: version{decls: "func f() int { return k }", beside: "var k = 1"},
			from: version{body: "Call(f)", decls: "func f() int { return k }\nvar k = 2"},
			want: "func fForT() int { return kForT }\n\nvar kForT = 2",
		},
		"imports of the replaced handler": {
			into: version{imports: "import \"strings\"\nimport (\n\"math\"\n)", body: "Call(strings.ToUpper, math.Pi)"},
			from: version{body: "Let(1)"}, want: "Let(1)",
		},
		"local variable": {from: version{setup: "k := 1", body: "Let(k)"}},
		"another depot":  {from: version{setup: `setup.DeclareDepot("*e", Random)`, body: "Let(1)"}},
	} {
		into := parse(c.into)
		mustCompile(t, into.Files...)
		mustCompile(t, parse(c.from).Files...)
		got := into.With("T", parse(c.from), parse(version{}))
		if text := string(got.Files[0].Text); (got == into) != (c.want == "") || !strings.Contains(text, c.want) {
			t.Errorf("%s: got\n%s", name, text)
		}
	}
}

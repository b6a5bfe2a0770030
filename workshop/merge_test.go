package workshop

import (
	"fmt"
	"go/format"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// TestMerge is here, so that package merge needs no test binary with the interpreter.
func TestMerge(t *testing.T) {
	type version struct{ imports, setup, body, decls, beside string }
	parse := func(v version) *merge.Source {
		return merge.Parse(exercises.File{Name: "main.go", Text: fmt.Appendf(nil, `package main
import . "github.com/ramaworkshop/ramaworkshop/rama"
%s
type T struct{}
var App = Module("App", func(setup *Setup, ts *Topologies) {
	%s
	ts.Stream("s").Source("*d", "*r", SubSource("*r", On(T{}, Keys(), %s)))
})
%s`, v.imports, v.setup, v.body, v.decls)}, exercises.File{Name: "more.go", Text: []byte("package main\n" + v.beside)})
	}
	const one, two = "func f() int { return 1 }", "func f() int { return 2 }"
	for name, c := range map[string]struct {
		base, ours, theirs version
		want, conflicts    string
	}{
		"helper in another file": {
			theirs: version{body: "Call(f)", beside: "import \"math/rand/v2\"\n// f rolls.\nfunc f() int { return rand.Int() }"},
			want:   "// f rolls. func f()",
		},
		"type, method and constants": {
			ours:   version{decls: "const (c = iota; d)"},
			theirs: version{body: "Let(b.twice())", decls: "type (n int)\nconst (a n = iota; b)\nfunc (x n) twice() int { return int(2*x) }"},
			want:   "const ( a n = iota b )",
		},
		"indirect name clash": {
			ours:   version{decls: "func f() int { return k }", beside: "var k = 1"},
			theirs: version{body: "Call(f)", decls: "func f() int { return k }\nvar k = 2"},
			want:   "func fForT() int { return kForT } var kForT = 2",
		},
		"import that only one side still needs": {
			base: version{imports: `import "math"`, body: "Let(math.Pi)"},
			ours: version{imports: `import "math"`, body: "Let(math.Pi)", decls: "var e = math.E"}, theirs: version{body: "Let(1)"},
			want: "Let(1)",
		},
		"import that both add": {
			ours:   version{imports: `import "math"`, decls: "var e = math.E"},
			theirs: version{imports: "import (\n\"math\"\n)", body: "Let(math.Pi)"}, want: "math.Pi",
		},
		"local variable and depot": {
			ours: version{setup: `setup.DeclareDepot("*e", Random)`}, theirs: version{setup: "k := 1", body: "Let(k)"}, want: "Let(k)",
		},
		"moved and changed":   {base: version{decls: one}, ours: version{beside: one}, theirs: version{decls: two}, want: "main " + two},
		"changed and moved":   {base: version{decls: one}, ours: version{decls: two}, theirs: version{beside: one}, want: "main " + two},
		"deleted but needed":  {base: version{decls: one}, theirs: version{decls: one, body: "Call(f)"}, want: one},
		"needed but deleted":  {base: version{decls: one}, ours: version{decls: one, body: "Call(f)"}, want: one},
		"changed and deleted": {base: version{decls: one}, ours: version{decls: two}, want: two, conflicts: "f"},
		"deleted and changed": {base: version{decls: one}, theirs: version{decls: two}, want: "}) package", conflicts: "f"},
		"name clash in a handler that both change": {
			base: version{body: "Let(1),\nLet(2),\nLet(3)"}, ours: version{body: "Let(4),\nLet(2),\nLet(3)", decls: one},
			theirs: version{body: "Let(1),\nLet(2),\nCall(f)", decls: two}, want: "Let(4), Let(2), Call(fForT)",
		},
		"helper of a handler in conflict": {
			base: version{body: "Call(f)", decls: one}, ours: version{body: "Let(f)", decls: one},
			theirs: version{body: "Let(1)"}, want: one, conflicts: "T",
		},
		"schema keys on one line": {
			base: version{decls: `var k = FixedKeys{"a": Long}`}, ours: version{decls: `var k = FixedKeys{"a": Long, "b": Long}`},
			theirs: version{decls: `var k = FixedKeys{"a": String, "c": Long}`}, want: `{"a": String, "c": Long, "b": Long}`,
		},
		"different lines": {
			base: version{body: "Let(1),\nLet(2),\nLet(3)"}, ours: version{body: "Let(4),\r\n  Let(2),\r\nLet(3)"},
			theirs: version{body: "Let(1),\nLet(2),\nLet(5)"}, want: "Let(4), Let(2), Let(5)",
		},
		"added next to a deleted line": {
			base: version{body: "Let(1),\nLet(2),\nLet(3)"}, ours: version{body: "Let(1),\nLet(3)"},
			theirs: version{body: "Let(1),\nLet(2),\nLet(4),\nLet(3)"}, want: "Let(1), Let(4), Let(3)",
		},
		"clashing name as a selector": {
			ours:   version{decls: "func Clean() {}"},
			theirs: version{imports: `import "path"`, body: "Call(Clean)", decls: `func Clean() string { return path.Clean("") }`},
			want:   "func CleanForT() string { return path.Clean(",
		},
		"same line": {
			base: version{body: "Let(1)"}, ours: version{body: "Let(2)"}, theirs: version{body: "Let(3)"}, want: "Let(2)", conflicts: "T",
		},
		"wrapped by a formatter": {
			base: version{body: "Let(1)"}, ours: version{body: "\nLet(\n1,\n),\n"}, theirs: version{body: "Let(3)"}, want: "Let(3)",
		},
		"comma before a sign": {
			base: version{body: "Let(L{5 - 1})"}, ours: version{body: "Let(L{5 - 1})"},
			theirs: version{body: "Let(L{5, -1})"}, want: "L{5, -1}",
		},
		"removed comma before a parenthesis": {
			base: version{body: "Let(L{Key, (1)})"}, ours: version{body: "Let(L{Key, (1)})"},
			theirs: version{body: "Let(L{Key(1)})"}, want: "L{Key(1)}",
		},
		"comma before a comment and a sign": {
			base: version{body: "Let(L{5 /* c */ ^ 1})"}, ours: version{body: "Let(L{5, /* c */ ^1})"},
			theirs: version{body: "Let(3)"}, want: "^1", conflicts: "T",
		},
		"wrapped before a sign": {
			base: version{body: "Let(L{5, -1})"}, ours: version{body: "Let(L{\n5,\n-1,\n})"},
			theirs: version{body: "Let(3)"}, want: "Let(3)",
		},
		"comment in an empty handler": {
			ours: version{body: "// my plan\n"}, theirs: version{body: "Let(3)"}, want: "// my plan On(T{}, Keys(), Let(3))",
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, conflicts := merge.Merge(parse(c.base), parse(c.ours), parse(c.theirs))
			var unit []interp.File
			var words []string
			for _, f := range got.Files {
				formatted, _ := format.Source(f.Text)
				unit = append(unit, interp.File{Name: f.Name, Text: f.Text})
				words = append(words, strings.Fields(string(formatted))...)
			}
			checked, problems := interp.Check(unit, interp.CheckOptions{})
			text := strings.Join(words, " ")
			if checked == nil || !strings.Contains(text, c.want) || !slices.Equal(conflicts, strings.Fields(c.conflicts)) {
				t.Errorf("got the conflicts %q and the problems %v in\n%s", conflicts, problems, text)
			}
		})
	}
}

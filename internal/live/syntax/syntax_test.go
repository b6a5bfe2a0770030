package syntax

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func undeclared(string) bool { return false }

func texts(inputs []Input) (all []string) {
	for _, in := range inputs {
		all = append(all, in.Text)
	}
	return all
}

// wholeInputs are complete only after their last line.
var wholeInputs = []string{
	"1 + 2", "x := 1 +\n2", "x++", "1.", "func f() {\n\n// }\nreturn\n}", "s := `a\n> b\nappend 1\n`", "f(/* )\n) */ 1)",
	"var\nx int", "x.\nF()", `"(" + "\"["`, "')'", ")", `append "a" // (`, "append L{\n1,\n}", "select $$p", "crash;",
	"query a? 1,", "status M # it's up", "status M // it's up", "deploy --source a \\\n  --tasks 4", "nodes &&\nx",
	"ramaworkshop append M '*d' '{\n\"a\": \"(\"\n}'", "append M '*d' \\\n'(\"'", "nodes := []int{\n1}", "run ./x &",
	"(use 'com.rpl.rama)", "(defmodule M [setup topologies]\n)", "(|hash *k)", "append 01941f29-7c00-7000-8000-00000000000e",
}

func TestSplit(t *testing.T) {
	for name, decorate := range map[string]func(string) string{
		"plain":    func(s string) string { return s + "\n" },
		"CRLF":     func(s string) string { return strings.ReplaceAll(s+"\n", "\n", "\r\n") },
		"BOM":      func(s string) string { return "\ufeff" + s + "\n" },
		"example":  func(s string) string { return "> " + strings.ReplaceAll(s, "\n", "\n. ") + "\n" },
		"comments": func(s string) string { return "// it's (\n\n# a `\n;; [\n  /* b */ " + s + "\n" },
	} {
		for _, first := range wholeInputs {
			for _, second := range wholeInputs {
				got, whole := Split(decorate(first) + decorate(second))
				if !whole || !slices.Equal(texts(got), []string{first, second}) {
					t.Fatalf("%s: %q and %q split into %q, whole = %v", name, first, second, texts(got), whole)
				}
			}
		}
	}
	for _, text := range wholeInputs {
		for i := range text {
			if text[i] == '\n' && isWhole(text[:i]) {
				t.Errorf("%q is whole", text[:i])
			}
		}
	}
	if isWhole("a(),") || !isWhole("a(),\n") {
		t.Error("a trailing comma must continue an input until an empty line")
	}
}

func TestSplitPaste(t *testing.T) {
	for _, c := range []struct {
		text     string
		stepwise bool
		want     []string
	}{
		{"a()\n\nb()", false, []string{"a()\nb()"}},
		{"a()\nb()", true, []string{"a()", "b()"}},
		{"defer a()\nb()", true, []string{"defer a()\nb()"}},
		{"var a = b\nvar b = 1\nvar a = 2\nf()\nundo", false, []string{"var a = b\nvar b = 1", "var a = 2", "f()", "undo"}},
	} {
		if got := texts(SplitPaste(c.text, Scope{Declares: undeclared}, c.stepwise)); !slices.Equal(got, c.want) {
			t.Errorf("%q: got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestClassify(t *testing.T) {
	declares := func(name string) bool { return name == "load" || name == "depot" }
	for text, want := range map[string][2]Kind{ // in a simulation, and connected
		"nodes := 3": {Go, Go}, "status, err := f()": {Go, Go}, "run()": {Go, Go}, "append(xs, 1)": {Go, Go},
		"select {}": {Go, Go}, "scale * 2": {Go, Go}, "wait := 1": {Go, Go}, "help := 3": {Go, Go}, "var x int": {Go, Go},
		"load": {Go, Short}, "depot": {Go, Line}, "status;": {Line, Line}, "deplyo --action launch": {Go, Line},
		"append x * 2": {Short, Line}, "query total x": {Short, Line}, "query total true": {Short, Short},
		"append M '*d' 1": {Line, Line}, "ramaworkshop nodes": {Line, Line}, "exit; // bye": {Word, Word},
		"help Key": {Word, Word},
	} {
		got := [2]Kind{Scope{declares, false}.Classify(text), Scope{declares, true}.Classify(text)}
		if got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		`append "a // b"; // c`:                  `|"a // b"|`,
		`append *d, 1 & # c`:                     `*d|1|`,
		`append "*d" 1`:                          `*d|1|`,
		`append "*d"`:                            `|"*d"|`,
		`select '$$p' Key("--pkey ") --pkey=1;`:  `$$p|Key("--pkey ")|1`,
		"select Key(1, // one\n2) --pkey 1 // c": "|Key(1,       \n2)|1",
		`query total("a", f(1))`:                 `total|"a", f(1)|`,
		`query "total", "a"`:                     `total|"a"|`,
		`query NewUUID()`:                        `|NewUUID()|`,
	} {
		c, _ := Parse(text)
		c = c.Among([]string{"*d", "$$p", "total"})
		if got := c.Name + "|" + c.Args + "|" + c.PKey; got != want || text[c.ArgsAt] != c.Args[0] || c.Check(undeclared) != nil {
			t.Errorf("%s: got %s at %d and %v, want %s", text, got, c.ArgsAt, c.Check(undeclared), want)
		}
	}
}

func TestCheck(t *testing.T) {
	for text, want := range map[string]string{ // ^ marks the position
		`select [(^keypath "a" 1) MAP-VALS]`: `here: Key("a", 1), MapVals`, `select Path.^key("a").all()`: `here: Key("a"), All`,
		`select [^:a :b]`: `here: Key("a"), Key("b")`, `select (^view count)`: "here: View, …", `append {^:a 1}`: "no keywords",
		`append ^new Foo(1)`: "Foo{…}", `append "a"^)`: "closes nothing", `append f(^"a`: "never closed", `append 1 ^+`: "missing after",
		`append 1^; append 2`: "one command per line", `select All ^--json`: "no flag", `select All --pkey^`: "needs a value",
		`select ^Key(first)`: "", `select ^Key(xs[1:n]), View(func(v any) any { x := v; return x })`: "", `append ^{"a":true}`: "",
	} {
		c, _ := Parse(strings.Replace(text, "^", "", 1))
		e, _ := c.Check(undeclared).(Error)
		if want == "" && e.Message != "" || want != "" && (!strings.Contains(e.Message, want) || e.At != strings.Index(text, "^")) {
			t.Errorf("%s: got %q at %d, want %q", text, e.Message, e.At, want)
		}
	}
}

// FuzzPositions checks that each error points into its input.
func FuzzPositions(f *testing.F) {
	for _, s := range append(wholeInputs, `select --pkey`, `select a --pkey=(`, `query q(`, "append /* `") {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, in := range SplitPaste(text, Scope{Declares: undeclared, Connected: true}, true) {
			c, _ := Parse(in.Text)
			_, err := CommandLines(in.Text)
			for _, err := range []error{err, c.Among([]string{"q"}).Check(undeclared)} {
				if e, ok := err.(Error); ok && !strings.Contains(e.Error(), "^ ") {
					t.Errorf("%q has the error %q", in.Text, e)
				}
			}
		}
	})
}

// BenchmarkSplitPaste reports the same throughput for each size if splitting is linear.
func BenchmarkSplitPaste(b *testing.B) {
	for _, shape := range [][3]string{{"commands", "", `append "a"`}, {"bracket", "append L{", "1,"}, {"quote", "run '", "a"}} {
		for _, lines := range []int{1000, 100_000} {
			text := shape[1] + strings.Repeat(shape[2]+"\n", lines)
			b.Run(fmt.Sprint(shape[0], "/", lines), func(b *testing.B) {
				b.SetBytes(int64(len(text)))
				for b.Loop() {
					SplitPaste(text, Scope{Declares: undeclared}, false)
				}
			})
		}
	}
}

func isWhole(text string) bool {
	var s Scanner
	for line := range strings.SplitSeq(text, "\n") {
		s.Add(line)
	}
	return s.Whole()
}

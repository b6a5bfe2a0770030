package interp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

// TestPastedText checks that each kind of lookalike character is reported once, with its cause and position.
func TestPastedText(t *testing.T) {
	inMain := func(body string) string { return "package main\n\nimport \"fmt\"\n\nfunc main() {\n" + body + "\n}\n" }
	for _, c := range []struct{ text, want string }{
		{inMain("\tfmt.Println(1,\u00a02)"), "main.go:6:16: invalid character U+00A0, which looks like a space, probably pasted from " +
			"a web page or chat; replace it with a regular space"},
		{inMain("\u00a0\u00a0fmt.Println(1)\n\u00a0\u00a0fmt.Println(2)"), "main.go:6:1: invalid character … regular space (also on line 7)"},
		{inMain("\u3000fmt.Println(1)" + strings.Repeat("\n\u3000fmt.Println(2)", 30)),
			"main.go:6:1: invalid character U+3000, … regular space (also on 30 more lines, through line 36)"},
		{inMain("\tfmt.\u200bPrintln(1)"), "main.go:6:6: invisible character U+200B, probably pasted from a web page or chat; delete it"},
		{inMain("\tfmt.Println(“a”, ‘b’)"), "main.go:6:14: “ and ” are not valid in Go; enclose strings in straight double quotes (\")\n" +
			"main.go:6:23: ‘ and ’ are not valid in Go; enclose strings in straight double quotes (\")"},
		{inMain("\tfmt.Println(\"a”)"), "main.go:6:14: the string starts with \" but ends with ”, which is not a valid quote in Go; " +
			"replace it with \""},
		{inMain("\tfmt.Println(3 − 2)"), "main.go:6:16: invalid character −; write - instead"},
		{inMain("\tif 1 ≤ 2 {}\n\tfmt.Println（1)"), "main.go:6:7: invalid character ≤; write <= instead\n" +
			"main.go:7:13: invalid character （; write ( instead"},
		{inMain("\tfmt.Println(\"a\u00a0– “b”\") // – “c”"), ""},
		{inMain("<<<<<<< HEAD\n\tfmt.Println(1)\n=======\n\tfmt.Println(2)\n>>>>>>> other"), "main.go:6:1: unresolved git merge conflict; " +
			"keep the code you want and delete the lines that start with <<<<<<<, ======= and >>>>>>>"},
		{inMain("\tfmt.Println(1,\n<<<<<<< HEAD\n\t\t2)\n=======\n\t\t3)\n>>>>>>> other"), "main.go:7:1: unresolved git merge conflict; …"},
		{inMain("\tfmt.Println(`\n=======\n`) 2"), "main.go:8:4: unexpected …; start a new line …"},
		{inMain("\tfmt.Println(1)") + "\x00\x00\x00", "main.go:8:1: the file ends with 3 NUL characters, which can happen after a crash " +
			"during a save; delete every NUL and check that the end of your code is intact"},
		{inMain("\tfmt.Println(1)") + strings.Repeat("\x00", 4096), "main.go:8:1: the file ends with 4096 NUL characters, …"},
		{"```go\n" + inMain("fmt.Println(`a`)") + "```\n", "main.go:1:1: ``` is a Markdown code fence, …"},
		{"Here's the `fix`:\n\n  ~~~\n" + inMain("") + "~~~", "main.go:3:3: ~~~ is a Markdown code fence, …"},
		{inMain("fmt.Println()") + "```", "main.go:8:1: ``` is a Markdown code fence, …"},
		{inMain("/*\n```\n*/\nfmt.Println(`\n~~~\n`, \"\ra\") 2"), "main.go:11:10: unexpected …"},
		{inMain("fmt.Println()\rfmt.Println()"), "main.go:6:14: a carriage return (CR) alone does not end a line …"},
		{inMain("fmt.Println(1,\r2) 2"), "main.go:6:19: unexpected …"},
		{inMain("// c\rx := 1\nfmt.Println(x)"), "main.go:6:1: this comment includes the text after it, …\nmain.go:7:13: …"},
		{strings.Repeat("\x00", 512), "main.go:1:1: the file contains only NUL characters, …"},
	} {
		_, problems := interp.Check([]interp.File{{Name: "main.go", Text: []byte(c.text)}}, interp.CheckOptions{})
		var got []string
		for _, p := range problems {
			got = append(got, fmt.Sprint(p))
		}
		if said := strings.Join(got, "\n"); !matchesPattern(said, c.want) {
			t.Errorf("%q\nis told as %s\nand not as %s", c.text, said, c.want)
		}
	}
}

// matchesPattern reports whether text matches the pattern want, in which … is a wildcard.
func matchesPattern(text, want string) bool {
	parts := strings.Split(want, "…")
	for i, p := range parts {
		at := strings.Index(text, p)
		if at < 0 || i == 0 && at > 0 {
			return false
		}
		text = text[at+len(p):]
	}
	return text == "" || parts[len(parts)-1] == "" && len(parts) > 1
}

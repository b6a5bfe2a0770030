package interp

import (
	"bytes"
	"go/scanner"
	"go/token"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

var syntaxRewrites = []rewrite{
	rw(`expected declaration, found .*|non-declaration statement outside function body`,
		"statement outside a function; move it into a function body"),
	rw(`expected '}', found 'EOF'`, "unexpected end of file; a closing } is missing"),
	rw(`expected ';', found (.*)`,
		"unexpected $1; start a new line before it, or check for an unclosed bracket"),
	rw(`missing ',' before newline in (.*)`,
		"missing comma at the end of the $1; Go requires a trailing comma when the closing bracket is on the next line"),
	rw(`missing ',' in (.*)`, "a comma is missing in this $1"),
	rw(`expected operand, found (.*)`, "a value is missing before $1"),
	rw(`expected 'package', found .*`,
		"the file must begin with a package clause, such as package main"),
	rw(`illegal character U\+0023 .*`, "Go comments start with //, not #"),
	rw(`string literal not terminated`, "the string has no closing quote"),
	rw(`raw string literal not terminated`, "the raw string has no closing backquote"),
	rw(`rune literal not terminated`,
		"single quotes are for a single character; use double quotes for a string"),
	rw(`more than one character in rune literal|illegal rune literal`,
		"single quotes are for a single character; use double quotes for a string"),
	rw(`imports must appear before other declarations`,
		"imports must appear before other declarations"),
	rw(`unexpected semicolon or newline before .*|unexpected newline, expected (.*)`,
		"unexpected newline; { must be on the same line as its if, for or func"),
	rw(`expected boolean expression, found assignment .*`,
		"expected a condition but found an assignment; use == to compare"),
	rw(`expected statement, found 'else'`,
		"else must be on the same line as the preceding }"),
}

// lexical are errors in a single word or sign. What the parser finds after them comes of them.
var lexical = regexp.MustCompile(
	`^illegal|^curly|^invalid (BOM|character|digit)|not terminated|in rune literal|^escape`)

// shortDeclaration matches the start of a declaration such as x := 1.
var shortDeclaration = regexp.MustCompile(`^([\pL\d_, ]+?)\s*:=`)

// foreign is the first byte of a text that is in another encoding, -1 when there is none.
func foreign(text []byte) int {
	for i := 0; i < len(text); {
		r, n := utf8.DecodeRune(text[i:])
		if r == 0 || r == utf8.RuneError && n == 1 {
			return i
		}
		i += n
	}
	return -1
}

// syntax tells of a file that is no Go. Where a bracket has no partner, everything that the parser finds comes of
// that.
func (c *checker) syntax(f File, list scanner.ErrorList) {
	if i := foreign(f.Text); i >= 0 {
		line := bytes.Count(f.Text[:i], []byte("\n")) + 1
		at := token.Position{Filename: f.Name, Offset: i, Line: line, Column: i - bytes.LastIndexByte(f.Text[:i], '\n')}
		if from, s := unsaved(f.Text); s != "" && from == i {
			c.addAt(at, Syntax, s)
			return
		}
		if zeros := bytes.Count(f.Text, []byte{0}); f.Text[i] == 0 && zeros < len(f.Text)/4 { // more are UTF-16
			c.addAt(at, Syntax, "invalid NUL character, which your editor may not display; delete it")
			return
		}
		c.addAt(at, Syntax, "the file is not valid UTF-8, which Go requires; save it with UTF-8 encoding")
		return
	}
	if at, ok := merged(f, list); ok {
		c.addAt(at, Syntax, "unresolved git merge conflict; keep the code you want and delete the lines that start with "+
			"<<<<<<<, ======= and >>>>>>>")
		return
	}
	if e := textfile.Diagnose(f.Name, f.Text); e != nil {
		c.addAt(e.Pos, Syntax, e.Msg)
		return
	}
	told := c.pasted(f)
	var words scanner.ErrorList
	for _, e := range list {
		if told[e.Pos.Line] {
			continue
		}
		if lexical.MatchString(e.Msg) && (len(words) == 0 || words[len(words)-1].Pos.Line != e.Pos.Line) {
			words = append(words, e)
		}
	}
	for _, e := range words {
		c.addAt(e.Pos, Syntax, wordSentence(e.Msg, f.Text[e.Pos.Offset:]))
	}
	if len(words) > 0 || len(told) > 0 || len(list) == 0 {
		return
	}
	// What the parser finds after the first error is seldom another one. This it says of the whole line around one.
	first := list[0]
	if len(list) > 1 && first.Msg == "expected 1 expression" {
		first = list[1]
	}
	at, bracket := unbalanced(f.Name, f.Text)
	// Inside a bracket that is never closed, the statements that follow look like faulty arguments.
	if s := inArguments(f.Text, first); s != "" && (bracket == "" || strings.HasPrefix(s, "missing (") ||
		first.Pos.Line < at.Line) {
		c.addAt(first.Pos, Syntax, s)
	} else if bracket != "" {
		c.addAt(at, Syntax, bracket)
	} else if m := shortDeclaration.FindSubmatch(f.Text[first.Pos.Offset:]); m != nil &&
		strings.HasPrefix(first.Msg, "expected declaration") {
		c.addAt(first.Pos, Syntax, ":= works only inside a function; write var "+string(m[1])+" =")
	} else {
		c.addAt(first.Pos, Syntax, syntaxSentence(first.Msg))
	}
}

// syntaxSentence makes a sentence of an error of the parser.
func syntaxSentence(msg string) string {
	for _, r := range syntaxRewrites {
		if r.match().MatchString(msg) {
			return r.match().ReplaceAllString(msg, r.text)
		}
	}
	return msg
}

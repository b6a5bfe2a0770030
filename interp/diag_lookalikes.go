package interp

import (
	"bytes"
	"fmt"
	"go/scanner"
	"go/token"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// Text pasted from a web page, a chat or a word processor can contain Unicode characters that look
// like Go's operators and quotes.

// asciiEquivalents maps lookalike characters to their Go equivalents.
var asciiEquivalents = map[rune]string{
	'–': "-", '—': "-", '−': "-", '‐': "-", '‑': "-", '×': "*", '÷': "/", '·': "*", '≤': "<=", '≥': ">=", '≠': "!=",
	'…': "...", '←': "<-", '∧': "&&", '∨': "||", '¬': "!", '、': ",", '。': ".",
}

// quotes lists groups of quotation marks that Go does not accept. The subject field is the start of the group's error
// message.
var quotes = []struct{ marks, subject string }{
	{"“”„‟″", "“ and ” are"}, {"«»", "« and » are"}, {"‹›", "‹ and › are"}, {"‘’‚‛", "‘ and ’ are"}, {"´′", "´ is"},
	{"「」", "「 and 」 are"}, {"『』", "『 and 』 are"},
}

// explainLookalike returns the error message for a character that is invisible or only resembles Go syntax, such as a
// curly quote. It returns "" for any other character.
func explainLookalike(r rune) string {
	const from = ", probably pasted from a web page or chat"
	for _, q := range quotes {
		if strings.ContainsRune(q.marks, r) {
			return q.subject + ` not valid in Go; enclose strings in straight double quotes (")`
		}
	}
	switch {
	case unicode.IsSpace(r) || r == '\u2800' || r == '\u3164':
		return fmt.Sprintf("invalid character %U, which looks like a space%s; replace it with a regular space", r, from)
	case unicode.In(r, unicode.Cf, unicode.Mn):
		return fmt.Sprintf("invisible character %U%s; delete it", r, from)
	case asciiEquivalents[r] != "":
		return fmt.Sprintf("invalid character %c; write %s instead", r, asciiEquivalents[r])
	case r > 0xff00 && r < 0xff5f: // full-width forms
		return fmt.Sprintf("invalid character %c; write %c instead", r, r-0xfee0)
	}
	return ""
}

// pasted() finds Unicode lookalikes of Go syntax, such as curly quotes, which are common in pasted text. It reports one
// syntax error for each kind of character. It returns the set of affected line numbers.
func (c *checker) pasted(f File) (lines map[int]bool) {
	type kind struct {
		at    token.Position
		what  string
		lines []int
	}
	var kinds []*kind
	lines = map[int]bool{}
	file := token.NewFileSet().AddFile(f.Name, -1, len(f.Text))
	var s scanner.Scanner
	s.Init(file, f.Text, func(at token.Position, _ string) {
		r, _ := utf8.DecodeRune(f.Text[min(at.Offset, len(f.Text)):])
		what := explainLookalike(r)
		if what == "" {
			return
		}
		i := slices.IndexFunc(kinds, func(k *kind) bool { return k.what == what })
		if i < 0 {
			i, kinds = len(kinds), append(kinds, &kind{at: at, what: what})
		}
		lines[at.Line] = true
		if k := kinds[i]; !slices.Contains(k.lines, at.Line) {
			k.lines = append(k.lines, at.Line)
		}
	}, 0)
	for tok := token.ILLEGAL; tok != token.EOF; {
		_, tok, _ = s.Scan()
	}
	for _, k := range kinds {
		switch more := k.lines[1:]; len(more) {
		case 0:
		case 1:
			k.what += fmt.Sprintf(" (also on line %d)", more[0])
		default:
			k.what += fmt.Sprintf(" (also on %d more lines, through line %d)", len(more), more[len(more)-1])
		}
		c.addAt(k.at, Syntax, k.what)
	}
	return lines
}

// hiddenLines warns about code that mixed line endings have made part of a comment.
func (c *checker) hiddenLines() (out []Problem) {
	for _, f := range c.files {
		if e := textfile.HiddenLines(f.Name, f.Text); e != nil {
			out = append(out, Problem{File: f.Name, Line: e.Pos.Line, Col: e.Pos.Column, Kind: Syntax, Message: e.Msg})
		}
	}
	return out
}

// merged finds the start of an unresolved Git merge conflict in f. ok is true only if a conflict marker caused one of
// the errors in list.
func merged(f File, list scanner.ErrorList) (at token.Position, ok bool) {
	lines := bytes.Split(f.Text, []byte("\n"))
	isMark := func(n int, marks ...string) bool {
		return n <= len(lines) && slices.ContainsFunc(marks, func(m string) bool {
			rest, ok := bytes.CutPrefix(lines[n-1], []byte(m))
			return ok && (len(rest) == 0 || rest[0] == ' ' || rest[0] == '\r')
		})
	}
	for _, e := range list {
		if !isMark(e.Pos.Line, "<<<<<<<", "|||||||", "=======", ">>>>>>>") {
			continue
		}
		n := e.Pos.Line
		for n > 1 && !isMark(n, "<<<<<<<") {
			n--
		}
		return token.Position{Filename: f.Name, Line: n, Column: 1}, true
	}
	return at, false
}

// unsaved detects an incompletely saved file, which ends in NUL bytes. It returns the offset of the first NUL and an
// error message. The message is "" for other files.
func unsaved(text []byte) (at int, message string) {
	left := bytes.TrimRight(text, "\x00")
	n := len(text) - len(left)
	switch {
	case n == 0 || bytes.IndexByte(left, 0) >= 0:
		return 0, ""
	case len(left) == 0:
		return 0, "the file contains only NUL characters, which can happen after a crash during a save; the file's " +
			"contents are lost, but your editor may have a backup"
	}
	return len(left), fmt.Sprintf("the file ends with %s, which can happen after a crash during a save; delete every "+
		"NUL and check that the end of your code is intact", countNoun(n, "NUL character"))
}

func countNoun(n int, what string) string {
	if n == 1 {
		return "a " + what
	}
	return plural.Count(n, what)
}

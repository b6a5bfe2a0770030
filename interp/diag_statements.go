package interp

import (
	"bytes"
	"fmt"
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// This file explains the syntax errors caused by a Go statement inside an argument list. Beginners often make this
// mistake, because dataflow is written as call arguments. The parser reports only that it expected a value.

// keywordEquivalents maps Go keywords to their dataflow equivalents.
var keywordEquivalents = map[string]string{
	"if": "If(condition, ...).Else(...)", "for": `Loop(In("*i", 0), ...), or ops.Explode to iterate over a collection`,
	"switch": "Cond(Case(condition, ...), Default(...))", "continue": "Continue(...)",
	"break": "Emit(...) to leave a Loop", "go": "HashPartition(...) to continue on another task",
	"var": `Let(value).Out("*name")`, "const": `Let(value).Out("*name")`,
}

var (
	operandFound = regexp.MustCompile(`^expected operand, found '(.+)'$`)
	assigned     = regexp.MustCompile(`^\s*["*]*([\pL_][\pL\d_]*)"?\s*$`)
	brackets     = regexp.MustCompile(`[(,{ ]\[([^\[\]]*,[^\[\]]*)\]`)
	sigils       = regexp.MustCompile(`^\$\$[\pL_][\w-]*`)
)

// inArguments suggests a fix for a syntax error in an argument list, such as replacing [1, 2] with L{1, 2}. It returns
// "" if it has no suggestion.
func inArguments(text []byte, e *scanner.Error) string {
	at := min(e.Pos.Offset, len(text))
	rest, before := string(text[at:]), string(text[bytes.LastIndexByte(text[:at], '\n')+1:at])
	line, _, _ := strings.Cut(rest, "\n")
	if m := operandFound.FindStringSubmatch(e.Msg); m != nil {
		switch {
		case m[1] == "..." && strings.TrimSpace(line) != "":
			return "... is a placeholder; replace it with your own code"
		case m[1] == "return":
			return "a Go return statement cannot be used as an argument; " + returnEquivalent(text[:at])
		case keywordEquivalents[m[1]] != "":
			return fmt.Sprintf("a Go %s statement cannot be used as an argument; in dataflow, use %s",
				m[1], keywordEquivalents[m[1]])
		}
	}
	if list := brackets.FindStringSubmatch(before + line); strings.HasSuffix(e.Msg, "expecting ]") && list != nil {
		return fmt.Sprintf("invalid list syntax; write L{%s}", list[1])
	}
	if !strings.HasPrefix(e.Msg, "missing ',' ") && !strings.HasPrefix(e.Msg, "expected '=='") {
		return ""
	}
	switch {
	case strings.HasPrefix(e.Msg, "missing ',' in composite literal") && strings.HasPrefix(rest, "="):
		return "unexpected = in composite literal; use a colon between a key and its value"
	case strings.HasPrefix(rest, "=") || strings.HasPrefix(rest, ":="):
		m := assigned.FindStringSubmatch(before)
		if m == nil {
			return ""
		}
		value := strings.TrimSuffix(strings.TrimSpace(strings.TrimLeft(line, ":=")), ",")
		if strings.Count(value, "(") != strings.Count(value, ")") || !strings.Contains(value, "(") {
			return fmt.Sprintf(`an assignment cannot be used as an argument; in dataflow, add .Out("*%s") to a statement to `+
				"bind its result", m[1])
		}
		return fmt.Sprintf(`an assignment cannot be used as an argument; in dataflow, write %s.Out("*%s")`, value, m[1])
	case strings.HasPrefix(rest, "\"") && before != "" && strings.TrimRight(before, " ") == before:
		word, _, _ := strings.Cut(rest[1:], "\"")
		return fmt.Sprintf(`missing ( before "%s"`, word)
	case !strings.HasPrefix(e.Msg, "missing ',' before newline"):
		return ""
	case strings.HasPrefix(strings.TrimSpace(rest), "."):
		next, _, _ := strings.Cut(strings.TrimSpace(rest), "(")
		return fmt.Sprintf("a line cannot start with a dot; move %s to the end of this line, or move just the dot", next)
	case !lineEndsList(text, e.Pos.Offset):
		return "missing comma at the end of this line; the list continues on the next line"
	}
	return ""
}

// returnEquivalent says what replaces a return statement that follows the given source text.
func returnEquivalent(before []byte) string {
	type call struct {
		name string
		// args is the number of completed arguments, and batch is set if the second one is a fragment variable.
		args  int
		batch bool
	}
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(before)), before, nil, 0)
	open, previous := []call{{}}, ""
	for _, tok, lit := s.Scan(); tok != token.EOF; _, tok, lit = s.Scan() {
		switch innermost := &open[len(open)-1]; {
		case tok == token.LPAREN:
			open = append(open, call{name: previous})
		case tok == token.LBRACE || tok == token.LBRACK:
			open = append(open, call{})
		case (tok == token.RPAREN || tok == token.RBRACE || tok == token.RBRACK) && len(open) > 1:
			open = open[:len(open)-1]
		case tok == token.COMMA:
			innermost.args++
		case tok == token.STRING && innermost.args == 1:
			innermost.batch = strings.HasPrefix(lit[1:], "%")
		}
		previous = lit
	}
	for _, c := range slices.Backward(open) {
		switch c.name {
		case "RamaFn", "RamaOp", "LocalFn", "LocalOp":
			return "in dataflow, use Emit(value)"
		case "Query":
			return `a query returns its result variable, so bind that, as in Let(value).Out("*result")`
		case "Source", "SourceWith":
			if c.batch {
				return "a microbatch topology returns nothing: write to a PState, or stop with Filter(condition)"
			}
			return "in a stream topology, answer the client with AckReturn(value), or stop with Filter(condition)"
		}
	}
	return "in dataflow, use Emit(value) in a function or operation, and AckReturn(value) in a stream topology"
}

// wordSentence returns a learner-friendly message for a word or character that is not valid Go. msg is the original
// syntax error, and rest is the source text from the error's position onward.
func wordSentence(msg string, rest []byte) string {
	if name := sigils.Find(rest); name != nil {
		return fmt.Sprintf("dataflow names must be quoted; write %q", name)
	}
	line, _, _ := bytes.Cut(rest, []byte("\n"))
	if i := bytes.IndexAny(line, "“”„"); i > 0 && msg == "string literal not terminated" {
		r, _ := utf8.DecodeRune(line[i:])
		return fmt.Sprintf(`the string starts with " but ends with %c, which is not a valid quote in Go; replace it with `+
			`"`, r)
	}
	return syntaxSentence(msg)
}

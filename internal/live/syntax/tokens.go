package syntax

import (
	"iter"
	"strings"
	"unicode/utf8"
)

// A lexeme is a token of Go, of JSON or of a short command: a comment, a literal, a word or an operator's character.
type lexeme struct {
	text string
	at   int
	open bool // set for an unterminated literal or comment
}

func (t lexeme) end() int { return t.at + len(t.text) }

func (t lexeme) isComment() bool {
	return strings.HasPrefix(t.text, "//") || strings.HasPrefix(t.text, "/*") || len(t.text) > 1 && t.text[0] == '#'
}

// nesting returns 1 for an opening bracket, -1 for a closing one, and otherwise 0.
func (t lexeme) nesting() int {
	switch t.text {
	case "(", "[", "{":
		return 1
	case ")", "]", "}":
		return -1
	}
	return 0
}

// tokens accepts any text, unlike go/scanner, which has no tokens for names such as $$counts.
func tokens(text string) iter.Seq[lexeme] {
	return func(yield func(lexeme) bool) {
		for at := 0; at < len(text); {
			if text[at] <= ' ' {
				at++
				continue
			}
			n, open := tokenLength(text[at:])
			if !yield(lexeme{text[at : at+n], at, open}) {
				return
			}
			at += n
		}
	}
}

func tokenLength(text string) (n int, open bool) {
	through := func(from int, end string) (int, bool) {
		if i := strings.Index(text[from:], end); i >= 0 {
			return from + i + len(end), false
		}
		return len(text), true
	}
	switch c, two := text[0], text[:min(2, len(text))]; {
	case two == "//", two == "# ":
		line, _, _ := strings.Cut(text, "\n")
		return len(line), false
	case two == "/*":
		return through(2, "*/")
	case two == "++", two == "--":
		return 2, false
	case c == '`':
		return through(1, "`")
	case c == '"', c == '\'':
		for n = 1; n < len(text) && text[n] != '\n'; n++ {
			if text[n] == c {
				return n + 1, false
			}
			if text[n] == '\\' {
				n++
			}
		}
		if c == '\'' { // as in Clojure's 'symbol
			return 1, false
		}
		return min(n, len(text)), true
	}
	isNumber := '0' <= text[0] && text[0] <= '9'
	for n < len(text) && (isWordByte(text[n]) || isNumber && text[n] == '.') {
		n++
	}
	return max(n, 1), false
}

func isWordByte(c byte) bool {
	return c >= utf8.RuneSelf || c == '_' || '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z'
}

// SplitValues divides Go or JSON values at the commas between them.
func SplitValues(text string) (values []string) {
	depth, start := 0, 0
	for t := range tokens(text) {
		if depth += t.nesting(); depth == 0 && t.text == "," {
			values, start = append(values, strings.TrimSpace(text[start:t.at])), t.end()
		}
	}
	if last := strings.TrimSpace(text[start:]); last != "" {
		values = append(values, last)
	}
	return values
}

// unclosed returns the brackets, literal or comment that text leaves open, outermost first. stray is the first closing
// bracket that matches none, or the zero value.
func unclosed(text string) (open []lexeme, stray lexeme) {
	for t := range tokens(text) {
		switch last := len(open) - 1; {
		case t.open, t.nesting() > 0:
			open = append(open, t)
		case t.nesting() == 0:
		case last < 0 || open[last].closer() != t.text:
			return open, t
		default:
			open = open[:last]
		}
	}
	return open, lexeme{}
}

var closers = map[byte]string{'(': ")", '[': "]", '{': "}", '"': `"`, '`': "`", '/': "*/"}

func (t lexeme) closer() string { return closers[t.text[0]] }

// CloseBrackets adds the quote and the brackets that a partly typed expression lacks.
func CloseBrackets(text string) string {
	open, _ := unclosed(text)
	for i := len(open) - 1; i >= 0; i-- {
		text += open[i].closer()
	}
	return text
}

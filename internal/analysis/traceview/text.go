package traceview

import (
	"strings"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// Programs link this package through ramatest, so it measures and wraps text without a terminal library.

// FirstSentence splits a finding into the sentence that precedes the evidence, and the rest. A sentence does not end
// inside quotes or brackets, and includes the lines that its colon introduces.
func FirstSentence(text string) (first, rest string) {
	depth, isQuoted := 0, false
	for i := 0; i < len(text); i++ {
		before, after := text[:i], text[i+1:]
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '\n' && !strings.HasSuffix(before, ":") && !strings.HasPrefix(after, " "):
			return before, after
		case c == '\n':
			depth++ // the periods of a list do not count
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted:
		case c == '(' || c == '[' || c == '{':
			depth++
		case c == ')' || c == ']' || c == '}':
			depth--
		case c == ' ' && depth == 0 && endsSentence(before):
			return before, after
		}
	}
	return text, ""
}

func endsSentence(text string) bool {
	isAbbreviation := len(text) > 2 && text[len(text)-3] == '.' // as in "e.g." and "..."
	isAbbreviation = isAbbreviation && !unicode.IsDigit(rune(text[len(text)-2]))
	return strings.HasSuffix(text, "?") || strings.HasSuffix(text, ".") && !isAbbreviation
}

// wrap escapes a text, and breaks it into rows of a width.
func wrap(text string, width int) (rows []string) {
	for rest := value.Escape(text); rest != ""; {
		var row string
		row, rest = breakText(rest, width)
		rows = append(rows, row)
	}
	return rows
}

func spaces(n int) string { return strings.Repeat(" ", max(0, n)) }

// breakText splits a text before the first word that does not fit in a width.
func breakText(text string, width int) (row, rest string) {
	row = prefix(text, max(2, width))
	if i := strings.LastIndexByte(text[:min(len(text), len(row)+1)], ' '); len(row) < len(text) && i > 0 {
		row = text[:i]
	}
	return row, strings.TrimLeft(text[len(row):], " ")
}

// prefix returns the start of a text that fits in a width.
func prefix(text string, width int) string {
	for i, r := range text {
		if width -= brief.Cells(string(r)); width < 0 {
			return text[:i]
		}
	}
	return text
}

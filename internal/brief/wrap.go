package brief

import (
	"cmp"
	"strings"
)

// Break splits a text before the first word that does not fit in w cells, and drops the space there. It does not split
// at repeated spaces, because they may belong to a string, and would be invisible at the end of a row.
func Break(text string, w int) (row, rest string) {
	row = Prefix(text, max(2, w))
	if row == text {
		return text, ""
	}
	for i := min(len(row), len(text)-2); i > 0; i-- {
		if text[i] == ' ' && text[i-1] != ' ' && text[i+1] != ' ' {
			return text[:i], text[i+1:]
		}
	}
	row = cmp.Or(strings.TrimRight(row, " "), row)
	return row, text[len(row):]
}

// Prefix returns the start of a text without colours that fits in w cells.
func Prefix(text string, w int) string {
	for i, r := range text {
		if w -= Cells(string(r)); w < 0 {
			return text[:i]
		}
	}
	return text
}

package draw

import (
	"strings"
	"unicode/utf8"
)

// Excerpt returns two rows of at most w cells: the part of a source line around a column, and a caret under that
// column. Columns count bytes from 1, as in Go's positions. The result is nil if the line has no such column.
func Excerpt(line string, column, w int) []string {
	if column < 1 || column > len(line)+1 || strings.TrimSpace(line) == "" || w < 4 {
		return nil
	}
	line = strings.TrimSuffix(line, "\r")
	i := min(column-1, len(line))
	for i > 0 && i < len(line) && !utf8.RuneStart(line[i]) {
		i--
	}
	before, after := Sanitize(strings.TrimLeft(line[:i], " \t\ufeff")), Sanitize(line[i:])
	if room := max(w/2, w-max(1, Width(after))); Width(before) > room {
		before = "…" + widthMethod().TruncateLeft(before, Width(before)-room+2, "")
	}
	return []string{Truncate(before+after, w), Spaces(Width(before)) + "^"}
}

package tui

import (
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// mostShown is how many bytes of a value are printed for a pane, which has room for far less: a screen takes as
// long for a value of a megabyte as for one that fills its row.
const mostShown = 8 << 10

// show prints a value for a pane.
func show(v any) string {
	left := mostShown
	s := spelled(value.Beginning(v, &left))
	if left > 0 || len(s) <= mostShown {
		return s
	}
	n := min(mostShown, len(s))
	for n < len(s) && !utf8.RuneStart(s[n]) {
		n++
	}
	return s[:n] + "…"
}

// spelled prints all of a value, for those who compare.
func spelled(v any) string { return draw.Sanitize(value.String(v)) }

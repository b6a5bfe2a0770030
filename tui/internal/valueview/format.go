package valueview

import (
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// MaxFormatted is roughly the number of bytes at which Format truncates a value. The limit keeps drawing time
// independent of the size of the value.
const MaxFormatted = 8 << 10

// Format returns a value as sanitized text on one line. A long value is truncated and ends with "…".
func Format(v any) string {
	left := MaxFormatted
	s := formatFull(value.Beginning(v, &left))
	if left > 0 || len(s) <= MaxFormatted {
		return s
	}
	n := min(MaxFormatted, len(s))
	for n < len(s) && !utf8.RuneStart(s[n]) {
		n++
	}
	return s[:n] + "…"
}

// formatFull is like Format, but never truncates.
func formatFull(v any) string { return draw.Sanitize(value.String(v)) }

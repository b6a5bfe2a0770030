package valueview

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// FormatChange formats the values before and after a change, for lines of w cells. If together they need more than
// limit cells, it keeps the parts around their first difference.
func (k *KeyColors) FormatChange(old, now any, w, limit int) (was, is string) {
	was, is = k.FormatWithin(old, w/2), k.FormatWithin(now, w/2)
	if draw.Width(was)+draw.Width(is) <= limit {
		return was, is
	}
	isCells := min(draw.Width(is), max(limit*2/3, limit-draw.Width(was))) // the new value matters more
	a, b := ansi.Strip(was), ansi.Strip(is)
	if max(len(was), len(is)) >= MaxFormatted/2 { // they may have been truncated before their difference
		a, b = k.Abbreviate(formatFull(old)), k.Abbreviate(formatFull(now))
	}
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	return around(a, same, limit-isCells), around(b, same, isCells)
}

// around returns at most w cells of text, which include the byte at offset at and some context before it.
func around(text string, at, w int) string {
	const maxBytesPerCell = 16 // it only avoids measuring all of a huge text
	w = max(w, minExcerpt)
	before := strings.ToValidUTF8(text[max(0, at-maxBytesPerCell*w):at], "")
	part := strings.ToValidUTF8(text[max(0, at-maxBytesPerCell*w):min(len(text), at+maxBytesPerCell*w)], "")
	if draw.Width(part) <= w {
		return part
	}
	return slide(part, startOf(draw.Width(before), w), w)
}

package draw

import (
	"strings"
	"sync/atomic"

	"github.com/charmbracelet/x/ansi"
)

// graphemes is set if the terminal measures grapheme clusters. Most terminals add up the widths of code points instead,
// which gives other results for Hindi, Thai and some emoji.
var graphemes atomic.Bool

// MeasureGraphemes switches all widths to those of a terminal in Unicode mode (2027).
func MeasureGraphemes() { graphemes.Store(true) }

func widthMethod() ansi.Method {
	if graphemes.Load() {
		return ansi.GraphemeWidth
	}
	return ansi.WcWidth
}

// Width returns the number of terminal cells that a styled line occupies.
func Width(s string) int { return widthMethod().StringWidth(s) }

// Left returns at most the first n cells of a styled line.
func Left(s string, n int) string { return shorten(s, n, "") }

func shorten(s string, n int, tail string) string {
	if Width(s) <= n {
		return s
	}
	// With either method, ansi keeps a line whose graphemes fit. The padding prevents that, and is always cut off.
	return widthMethod().Truncate(s+Spaces(n+1), n, tail)
}

// Hardwrap breaks a styled line after every w cells, as a terminal does.
func Hardwrap(s string, w int) []string {
	return strings.Split(widthMethod().Hardwrap(s, w, true), "\n")
}

// Cut returns the cells of a styled line from left up to right.
func Cut(s string, left, right int) string {
	if right <= left {
		return ""
	}
	return widthMethod().TruncateLeft(Left(s, right), left, "") // ansi.CutWc keeps the wrong end
}

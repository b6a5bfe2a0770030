package verdictview

import "github.com/ramaworkshop/ramaworkshop/tui/internal/draw"

// List is the selection in a list of checks or findings, each of which can be taller than the pane.
type List struct {
	draw.Scroll
	Cursor int
	// above and below are the numbers of lines of the selected item that were out of view at the last Show.
	above, below int
}

// Step selects another of n items, after scrolling through the selected one. At either end of the list it scrolls.
func (l *List) Step(d, n int) {
	to := max(0, min(l.Cursor+d, n-1))
	switch {
	case to == l.Cursor:
		l.By(d)
	case d > 0 && l.below > 0 || d < 0 && l.above > 0:
		l.By(max(-l.above, min(d, l.below)))
	default:
		l.Cursor = to
	}
}

// Show returns the lines that are visible in w by h cells. The selected item is lines[from:to].
func (l *List) Show(lines []string, from, to, w, h int) []string {
	if l.Cursor == 0 {
		from = 0 // the text above the first item
	}
	if now := [2]int{l.Cursor + 1, h}; now != l.Followed && to > from {
		l.Followed = now
		l.Reveal(to-1, h)
		l.Reveal(from, h)
	}
	lines = l.Visible(lines, w, h)
	l.above, l.below = max(0, l.Top-from), max(0, to-l.Top-h)
	return lines
}

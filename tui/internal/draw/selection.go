package draw

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Selection is the selected row of a pane that shows a run. It follows the current journal entry until the user selects
// another row.
type Selection struct {
	// Row is the index of the selected row.
	Row int
	// Focused reports whether the pane has the focus. Only a focused pane marks its selection.
	Focused bool
	// userSelected is true once the user has moved the selection. Until then, the selection has no marker, because a
	// marker could be misread as "the current journal entry affected this row".
	userSelected bool
	entryRow     int // the row of the current entry, or -1

	at    int    // 1 + the n argument of the last Follow call; 0 before the first call
	shown [2]int // {Row, pane height} at the time Row was last scrolled into view
}

// Move moves the selection down by d rows, or up if d is negative.
func (p *Selection) Move(d int) {
	if first := !p.userSelected && p.entryRow < 0; !first || d < -1 || d > 1 {
		p.Row += d
	}
	p.userSelected = true
}

// Follow updates the selection for journal position n, and scrolls the selected row into view. entryRow is the row of
// the current journal entry, or -1. total is the number of rows, and h is the pane's height.
func (p *Selection) Follow(s *Scroll, n, entryRow, total, h int) {
	p.entryRow = entryRow
	if p.at != n+1 {
		p.at, p.userSelected = n+1, false
		if entryRow >= 0 {
			p.Row = entryRow
		}
	}
	p.Row = max(0, min(p.Row, total-1))
	if now := [2]int{p.Row, h}; now != p.shown {
		p.shown = now
		s.Reveal(p.Row, h)
		s.Clamp(total, h)
	}
}

// Mark draws the row markers if the user has moved the selection away from entryRow, the row of the current journal
// entry. The selected row gets HereGlyph, and entryRow gets EntryGlyph. The rows argument holds only the visible rows,
// starting at index top.
func (p *Selection) Mark(rows []string, top, entryRow int) []string {
	if !p.Focused || !p.userSelected || p.Row == entryRow {
		return rows
	}
	if i := entryRow - top; i >= 0 && i < len(rows) && hasMark(rows[i], HereGlyph) {
		rows[i] = Current.Render(EntryGlyph) + DropLeft(rows[i], 1)
	}
	if i := p.Row - top; i >= 0 && i < len(rows) {
		lead := Current.Render(HereGlyph) + " "
		if hasMark(rows[i], "  ") {
			rows[i] = lead + DropLeft(rows[i], 2)
		} else {
			rows[i] = lead + rows[i]
		}
	}
	return rows
}

// hasMark reports whether a styled row begins with the given mark.
func hasMark(row, with string) bool {
	return strings.HasPrefix(ansi.Strip(ansi.Truncate(row, 2, "")), with)
}

package draw

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Selection is the selected row of a stepper pane. The row of the current journal entry is selected automatically,
// until the user selects another row.
type Selection struct {
	// Row is the index of the selected row.
	Row int
	// Focused reports whether the pane has the focus. Only a focused pane marks its selection.
	Focused bool
	// userSelected is true once the user has moved the selection. Until then, the selection has no marker, because a
	// marker could be misread as "the current journal entry affected this row".
	userSelected bool
	entryRow     int // the row of the current entry, or -1

	lastPos      int    // 1 + the position last passed to Follow; 0 before the first call
	lastRevealed [2]int // {Row, pane height} at the time Row was last scrolled into view
}

// Move moves the selection down by d rows, or up if d is negative.
//
// The selection is hidden while the user has selected nothing and the current journal entry has no row. In that state,
// a move by one row shows the selection without moving it.
func (p *Selection) Move(d int) {
	if first := !p.userSelected && p.entryRow < 0; !first || d < -1 || d > 1 {
		p.Row += d
	}
	p.userSelected = true
}

// Follow keeps the selection on the current journal entry, and scrolls the selected row into view. pos is the entry's
// position in the journal, and entryRow is its row, or -1 if it has none. Whenever pos changes, Follow selects that
// row.
func (p *Selection) Follow(s *Scroll, pos, entryRow, numRows, height int) {
	p.entryRow = entryRow
	if p.lastPos != pos+1 {
		p.lastPos, p.userSelected = pos+1, false
		if entryRow >= 0 {
			p.Row = entryRow
		}
	}
	p.Row = max(0, min(p.Row, numRows-1))
	if now := [2]int{p.Row, height}; now != p.lastRevealed {
		p.lastRevealed = now
		s.Reveal(p.Row, height)
		s.Clamp(numRows, height)
	}
}

// Mark adds markers to the visible rows. The argument top is the index of the first visible row, and entryRow is the
// row of the current journal entry. The selected row gets HereGlyph, and entryRow gets EntryGlyph.
//
// The markers are added only if the pane is focused and the user has selected a row other than entryRow.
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
func hasMark(row, mark string) bool {
	return strings.HasPrefix(ansi.Strip(ansi.Truncate(row, 2, "")), mark)
}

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
	entryRow     int // the row of the current journal entry, or -1

	// lastPos is the journal position that Follow last saw, plus 1 so that 0 can mean "none yet".
	lastPos int
	// Follow scrolls to the selection only when Row or the pane's height changes. lastRevealed holds their previous
	// values.
	lastRevealed [2]int
}

// Move moves the selection down by d rows, or up if d is negative. If the selection is still hidden, a one-row move
// only reveals it.
func (p *Selection) Move(d int) {
	if first := !p.userSelected && p.entryRow < 0; !first || d < -1 || d > 1 {
		p.Row += d
	}
	p.userSelected = true
}

// Browsing reports whether the user has selected a row other than that of the current entry.
func (p *Selection) Browsing() bool { return p.Focused && p.userSelected && p.Row != p.entryRow }

// Follow updates the selection as the user steps through the journal, and scrolls the selected row into view. pos is
// the current position in the journal. When pos changes, the selection jumps to entryRow, the row that shows the
// current entry. Pass an entryRow of -1 if there is no such row.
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

// Mark draws the cursor on the row that the user has selected. If the cursor was on entryRow, that row gets an
// EntryGlyph instead. Mark does nothing unless the pane is focused.
//
// Pass only the visible rows, and the number of the first one as top.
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
	return strings.HasPrefix(ansi.Strip(Left(row, 2)), mark)
}

// Hint returns a text that offers a key of the pane, or "" if the pane does not have the focus.
func (p *Selection) Hint(text string) string {
	if !p.Focused {
		return ""
	}
	return text
}

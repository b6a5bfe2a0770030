package tui

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// pick is the selected row of a pane whose rows tell of a run. It goes with the entry that is shown, until the learner
// selects another one.
type pick struct {
	row int
	// focused says that the pane has the focus: only there a row is selected.
	focused bool
	// chosen says that the learner has selected it. Else it is that of the entry, if the pane has one: a mark on
	// another row would say that something happened there.
	chosen bool
	here   int // the row of the entry, -1 for none

	at    int    // the position that the row belongs to, plus 1
	shown [2]int // the row, and the height, that it was last brought into view for
}

func (p *pick) move(d int) {
	if first := !p.chosen && p.here < 0; !first || d < -1 || d > 1 {
		p.row += d
	}
	p.chosen = true
}

// follow brings the selected row into view, among total rows of which h are seen. here is the row of the entry, -1 for
// none.
func (p *pick) follow(s *scroll, n, here, total, h int) {
	p.here = here
	if p.at != n+1 {
		p.at, p.chosen = n+1, false
		if here >= 0 {
			p.row = here
		}
	}
	p.row = max(0, min(p.row, total-1))
	if now := [2]int{p.row, h}; now != p.shown {
		p.shown = now
		s.show(p.row, h)
		s.bound(total, h)
	}
}

// mark marks the selected row of those that are seen, of which the first is number top. The row of the entry has its
// own mark when that is another one.
func (p *pick) mark(rows []string, top, here int) []string {
	if !p.focused || !p.chosen || p.row == here {
		return rows
	}
	if i := here - top; i >= 0 && i < len(rows) && marked(rows[i], hereGlyph) {
		rows[i] = Current.Render(wasGlyph) + cutLeft(rows[i], 1)
	}
	if i := p.row - top; i >= 0 && i < len(rows) {
		lead := Current.Render(hereGlyph) + " "
		if marked(rows[i], "  ") {
			rows[i] = lead + cutLeft(rows[i], 2)
		} else {
			rows[i] = lead + rows[i]
		}
	}
	return rows
}

// marked reports whether a row begins with a mark.
func marked(row, with string) bool {
	return strings.HasPrefix(ansi.Strip(ansi.Truncate(row, 2, "")), with)
}

package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
)

// A screen receives the mouse in these messages.
type (
	clickMsg struct{ x, y int }
	wheelMsg struct{ x, y, lines int }
)

// wheelLines is how far one notch of the wheel scrolls.
const wheelLines = 3

// wheel scrolls what the mouse is over.
func (m *model) wheel(at tea.Mouse) tea.Cmd {
	d := wheelLines
	switch at.Button {
	case tea.MouseWheelUp:
		d = -d
	case tea.MouseWheelDown:
	default:
		return nil
	}
	switch {
	case m.tooSmall():
	case m.over != nil:
		m.over.by(d)
	case m.palette.open:
		m.palette.cursor += d
	default:
		return m.screen.update(wheelMsg{at.X, at.Y, d})
	}
	return nil
}

// click focuses and selects; a click on what is selected opens it.
func (m *model) click(at tea.Mouse) tea.Cmd {
	if at.Button != tea.MouseLeft || m.tooSmall() {
		return nil
	}
	m.notice = ""
	switch {
	case m.over != nil:
		m.over, m.filter = nil, nil // what is typed there finds something in it
	case m.palette.open:
		m.palette.open = false
	default:
		return m.screen.update(clickMsg{at.X, at.Y})
	}
	return nil
}

// paneAt is the pane at a place of the screen.
func (b *workbench) paneAt(x, y int) (placed, bool) {
	for _, p := range b.layout().panes {
		if p.has(x, y) {
			return p, true
		}
	}
	return placed{}, false
}

func (b *workbench) click(at clickMsg) tea.Cmd {
	f := b.layout()
	if f.prompt.has(at.x, at.y) {
		return b.prompt.open()
	}
	if b.prompt.isFocused() {
		b.prompt.mode = promptStepping
	}
	b.clickPanes(f, at)
	return nil
}

func (b *workbench) clickPanes(f frame, at clickMsg) {
	if f.tabs.h > 0 && f.tabs.has(at.x, at.y) {
		if id, ok := b.titleAt(b.paneIDs(), b.focus, at.x-f.tabs.x, f.tabs.w); ok {
			b.turnTo(id)
		}
		return
	}
	if r := f.way(); r.has(at.x, at.y) && b.steps() {
		b.Playing = 0
		b.GoTo(b.Travel.PositionAt(at.x, r.w))
		return
	}
	p, ok := b.paneAt(at.x, at.y)
	if !ok {
		return
	}
	if p.titled && at.y == p.y {
		if id, ok := b.titleAt(p.group, p.id, at.x-p.x-1, p.w-2); ok {
			b.turnTo(id)
			return
		}
	}
	b.turnTo(p.id)
	row := at.y - p.inner().y
	if p.id == pane.Journal && row > 0 && row < p.inner().h && !b.Journal.ShowOutput {
		if list := b.Journal.Positions(b.Travel.Visible); b.Journal.Top+row-1 < len(list) {
			b.Playing = 0
			b.GoTo(list[b.Journal.Top+row-1])
		}
	}
}

// titleAt returns the pane whose title is at cell x of a line of titles that has a width.
func (b *workbench) titleAt(group []pane.ID, top pane.ID, x, width int) (pane.ID, bool) {
	tabs, separator := b.tabs(group, top, width)
	for _, t := range tabs {
		w := draw.Width(t.title + separator)
		if x < w {
			return t.id, x >= 0
		}
		x -= w
	}
	return "", false
}

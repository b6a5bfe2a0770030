package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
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
	case m.screen == homeScreen:
		m.home.By(d)
	case m.hasPanes():
		if p, ok := m.paneAt(at.X, at.Y); ok {
			m.scrollOf(p.id).By(d)
		} else if m.bench.live != nil {
			m.bench.live.pane.Scroll(-d)
		}
	case m.screen == lessonScreen:
		m.lesson.by(d)
	}
	return nil
}

// paneAt is the pane at a place of the screen.
func (m *model) paneAt(x, y int) (placed, bool) {
	for _, p := range layout(m.w, m.h, m.bench.arrangement).panes {
		if p.has(x, y) {
			return p, true
		}
	}
	return placed{}, false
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
	case m.screen == homeScreen:
		return m.clickHome(at)
	case m.scope() == onSample:
	case m.hasPanes() && layout(m.w, m.h, m.bench.arrangement).prompt.has(at.X, at.Y):
		return m.openPrompt()
	case m.hasPanes():
		if m.atPrompt() {
			m.bench.promptMode = promptStepping
		}
		m.clickBench(at)
	}
	return nil
}

func (m *model) clickHome(at tea.Mouse) tea.Cmd {
	r := m.pageBody()
	row := m.home.Top + at.Y - r.y
	if !r.has(at.X, at.Y) || row >= len(m.home.rows(m.course)) {
		return nil
	}
	if row == m.home.cursor {
		return m.do(m.keys.find("enter", onHome))
	}
	m.home.cursor = row
	return nil
}

func (m *model) clickBench(at tea.Mouse) {
	b := m.bench
	f := layout(m.w, m.h, b.arrangement)
	if f.tabs.h > 0 && f.tabs.has(at.X, at.Y) {
		if id, ok := b.titleAt(m.tabsOf(b.panes, b.focus), at.X-f.tabs.x, f.tabs.w); ok {
			b.turnTo(id)
		}
		return
	}
	if r := f.way(); r.has(at.X, at.Y) && m.steps() {
		b.Playing = 0
		b.GoTo(b.Travel.PositionAt(at.X, r.w))
		return
	}
	p, ok := m.paneAt(at.X, at.Y)
	if !ok {
		return
	}
	if p.titled && at.Y == p.y {
		if id, ok := b.titleAt(m.tabsOf(p.group, p.id), at.X-p.x-1, p.w-2); ok {
			b.turnTo(id)
			return
		}
	}
	b.turnTo(p.id)
	row := at.Y - p.inner().y
	if p.id == journalPane && row > 0 && row < p.inner().h && !b.Journal.ShowOutput {
		if list := b.Journal.Positions(b.Travel.Visible); b.Journal.Top+row-1 < len(list) {
			b.Playing = 0
			b.GoTo(list[b.Journal.Top+row-1])
		}
	}
}

// titleAt returns the pane whose title is at cell x of a line of titles that has a width.
func (b *bench) titleAt(ids []paneID, x, width int) (paneID, bool) {
	titles, gap := b.tabTitles(ids, width)
	for i, id := range ids {
		w := draw.Width(titles[i]) + 1 + gap
		if x < w {
			return id, x >= 0
		}
		x -= w
	}
	return 0, false
}

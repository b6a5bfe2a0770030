package tui

import (
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

func (m *model) draw() {
	lines, cursor := m.render()
	m.content, m.cursor = m.theme.Apply(strings.Join(lines, "\n")), cursor
	if m.set.onFrame != nil {
		m.set.onFrame(ansi.Strip(m.content))
	}
}

// render draws the window: exactly its height in lines, none wider than it.
func (m *model) render() ([]string, *tea.Cursor) {
	if m.w <= 0 || m.h <= 0 {
		return nil, nil
	}
	if m.tooSmall() {
		return m.renderSmall(), nil
	}
	p := m.screen.render()
	lines := draw.Box(p.lines, m.w, m.h)
	switch {
	case m.over != nil:
		p.cursor = nil
		over, r := m.over.Render(m.w, m.h)
		if m.filter != nil {
			typed := draw.Muted.Render("┌─ ") + m.filter.Render("find: ", r.w-26) + " "
			if o := m.over.outline; o != nil && o.Search != nil {
				typed += draw.Muted.Render("· "+o.Search.Status()) + " "
			}
			over[0] = draw.Fit(typed+draw.Muted.Render(draw.Rule(r.w-1-draw.Width(typed))+"┐"), r.w)
		}
		lines = lay(lines, over, r)
	case m.palette.open:
		over, r := m.palette.Render(m.keys, m.w, m.h)
		lines = lay(lines, over, r)
	}
	lines[m.h-1] = draw.Fit(m.footer(), m.w)
	if !p.hasNotice {
		m.renderNotice(lines[:m.h-1-p.promptRows])
	}
	return lines, p.cursor
}

// renderNotice puts what the program has to say on the last lines, as many as it needs.
func (m *model) renderNotice(lines []string) {
	if m.notice == "" || m.filter != nil {
		return
	}
	say := draw.TruncateLines(draw.Wrap(m.notice, m.w-2), 3, m.w-2)
	for i, l := range say {
		lines[len(lines)-len(say)+i] = draw.Fit(" "+draw.Notice.Render(l), m.w)
	}
}

// renderSmall says how large the window has to be.
func (m *model) renderSmall() []string {
	text := "Terminal too small: " + strconv.Itoa(m.w) + " × " + strconv.Itoa(m.h) + ". ramaworkshop requires at least " +
		strconv.Itoa(minWidth) + " × " + strconv.Itoa(minHeight) + ". Resize it, or press q to quit."
	return draw.Box(draw.Wrap(text, m.w), m.w, m.h)
}

package tui

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
)

func (b *workbench) render() picture { return b.renderWith(b.head("", "", b.subject.Status())) }

// head returns the first line: the title after a prefix, and a badge before the status. A job replaces the status.
func (b *workbench) head(prefix, badge, status string) string {
	if b.job != nil {
		status = draw.Muted.Render(draw.BusyGlyph + " Main is running · esc to stop")
	}
	return draw.Justify(" "+prefix+draw.Title.Render(b.title()), " "+badge+status+" ", b.ui.w)
}

// renderWith draws the workbench below a first line.
func (b *workbench) renderWith(head string) picture {
	f := b.layout()
	lines := make([]string, b.ui.h)
	if f.head.h > 0 {
		lines[f.head.y] = head
	}
	if f.tabs.h > 0 {
		lines[f.tabs.y] = b.withRunName(b.tabLine(f.tabs.w), " ")
	}
	for _, r := range f.rules {
		if !f.panes[0].titled { // boxes have their own borders
			lines[r.y] = draw.Border.Render(draw.Rule(r.w))
		}
	}
	if r := f.way(); r.h > 0 && b.steps() {
		lines[r.y] = b.Travel.ProgressBar(r.w)
	}
	if f.strip.h == 1 {
		lines[f.strip.y] = b.prompt.strip(f.strip.w)
	} else {
		copy(lines[f.strip.y:], b.strip(f.strip.w))
	}
	rows, cursor := b.prompt.render(f.prompt)
	copy(lines[f.prompt.y:], rows)
	for _, p := range f.panes {
		for i, l := range b.drawPane(p) {
			lines[p.y+i] += l
		}
	}
	return picture{lines, cursor, b.promptRows, b.quiz.prediction != nil}
}

// tabsOf returns the panes of a group that get a tab: the one on top, and those with something to show. The keys of the
// others still work.
func (b *workbench) tabsOf(group []pane.ID, top pane.ID) []pane.ID {
	return slices.DeleteFunc(slices.Clone(group), func(id pane.ID) bool { return id != top && b.isEmpty(id) })
}

func (b *workbench) isEmpty(id pane.ID) bool {
	switch id { // tabs should not come and go while the first run is awaited
	case pane.Partitions, pane.PStates:
		d := b.describe()
		return len(b.Travel.Modules) == 0 && !d.Awaited && !d.OnCluster
	case pane.Journal:
		return b.Travel.IsEmpty() && b.Output == "" && !b.describe().Awaited
	}
	empty := b.find(id).Empty
	return empty != nil && empty()
}

// tabTitles returns the titles of the panes for a line of w cells, and the gap between them. Each title has a cell
// before it, and includes the one after it if there is room. If there still is none, the longest names are abbreviated,
// except that of the pane on top.
func (b *workbench) tabTitles(panes []pane.ID, w int) (titles []string, gap int) {
	fit := func(longest int, after string, gap int) bool {
		titles = titles[:0]
		need := -gap
		for _, id := range panes {
			t := b.find(id).Title()
			if id != b.focus && id != b.place(panes).id && len(t) > longest {
				t = strings.TrimSpace(t[:longest])
			}
			titles, need = append(titles, t+after), need+1+len(t+after)+gap
		}
		return need <= w
	}
	longest := len("3 Partitions")
	if fit(longest, " ", 1) {
		return titles, 1
	}
	if !fit(longest, " ", 0) {
		for !fit(longest, "", 0) && longest > 1 {
			longest--
		}
	}
	return titles, 0
}

// tabLine names all panes, the focused one marked.
func (b *workbench) tabLine(w int) string {
	var out []string
	panes := b.tabsOf(b.paneIDs(), b.focus)
	titles, gap := b.tabTitles(panes, w)
	for i, id := range panes {
		t := titles[i]
		if id == b.focus {
			out = append(out, draw.Focused.Render(draw.HereGlyph+t))
		} else if b.sees(id) {
			out = append(out, draw.Title.Render(" "+t))
		} else {
			out = append(out, draw.Muted.Render(" "+t))
		}
	}
	return draw.Fit(strings.Join(out, draw.Spaces(gap)), w)
}

// drawPane draws a pane with the titles of its place.
func (b *workbench) drawPane(p placed) []string {
	in := p.inner()
	s := b.scrollOf(p.id)
	s.Above, s.Below = false, false
	var text []string
	// One cell stays free at each side, so that texts do not touch what is beside them.
	for _, l := range draw.Box(b.paneLines(p.id, in.w-2, in.h), in.w-2, in.h) {
		text = append(text, " "+l+" ")
	}
	if text = s.AddIndicators(text); !p.titled {
		return text
	}
	border := draw.PaneBorder(p.id == b.focus && !b.prompt.isFocused())
	text = border.Around(b.placeTitle(p, border), text, p.w)
	if slices.Contains(p.group, pane.Partitions) && slices.Contains(pane.OfRun, p.id) {
		text[0] = b.withRunName(text[0], ansi.Strip(border.Rule(1)))
	}
	return text
}

// placeTitle names the panes of a place on a line; the one on top is marked when it has the focus.
func (b *workbench) placeTitle(p placed, border draw.BoxBorder) string {
	s := ""
	p.group = b.tabsOf(p.group, p.id)
	titles, gap := b.tabTitles(p.group, p.w-2)
	for i, id := range p.group {
		t := titles[i]
		switch {
		case id == b.focus && id == p.id && !b.prompt.isFocused():
			s += draw.Focused.Render(draw.HereGlyph + t)
		case id == p.id:
			s += draw.Title.Render(" " + t)
		default:
			s += draw.Muted.Render(" " + t)
		}
		if i < len(p.group)-1 {
			s += border.Rule(gap)
		}
	}
	return s
}

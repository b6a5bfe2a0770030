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
	copy(lines[f.stage.y:], b.stage[:f.stage.h])
	for _, r := range f.rules {
		if !f.panes[0].titled { // boxes have their own borders
			lines[r.y] = draw.Border.Render(draw.Rule(r.w))
		}
	}
	if r := f.way(); r.h > 0 && b.steps() {
		lines[r.y] = b.Travel.ProgressBar(r.w)
	}
	if b.offer != nil {
		copy(lines[f.strip.y:], b.offer)
	} else if f.strip.h == 1 {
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
	return picture{lines, cursor, b.promptRows + len(b.offer), b.quiz.prediction != nil}
}

// isEmpty reports whether a pane has nothing to show. Beside a pinned text, only the panes in use have something.
func (b *workbench) isEmpty(id pane.ID) bool {
	if b.pinned {
		return b.shown[id] == 0 && !b.sees(id)
	}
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

// tab is the title of a pane. It starts with a cell for the marker and ends with a space, if there is room for them.
type tab struct {
	id    pane.ID
	title string
}

// marked returns the title of the focused tab, which always has a cell for the marker.
func (t tab) marked() string { return draw.Focused.Render(draw.HereGlyph + t.title[1:]) }

// tabBar separates tabs that have no room for spaces around them.
const tabBar = "│"

// tabs returns the tabs of a group of panes for a line of w cells, and the separator between them. Panes with nothing
// to show get none, nor do the last ones if the line is full. The pane on top always gets one, and the keys of the
// others still work. The App pane and its cluster lose their tabs last.
func (b *workbench) tabs(group []pane.ID, top pane.ID, w int) (tabs []tab, separator string) {
	group = slices.DeleteFunc(slices.Clone(group), func(id pane.ID) bool { return id != top && b.isEmpty(id) })
	fit := func(between string) bool {
		tabs, separator = tabs[:0], between
		need := draw.Width(separator) * (len(group) - 1)
		for _, id := range group {
			title := b.find(id).Title()
			if separator != tabBar {
				title = " " + title + " "
			} else if id == top {
				title = " " + title
			}
			tabs, need = append(tabs, tab{id, title}), need+len(title)
		}
		return need <= w
	}
	if fit(" ") {
		return tabs, separator
	}
	hasApp := slices.Contains(group, pane.App)
	stays := func(id pane.ID) bool { return id == top || hasApp && (id == pane.App || id == pane.Cluster) }
	for !fit("") && !fit(tabBar) && len(group) > 1 {
		last := len(group) - 1
		for last > 0 && stays(group[last]) {
			last--
		}
		if group[last] == top {
			last++
		}
		group = slices.Delete(group, last, last+1)
	}
	return tabs, separator
}

// tabLine names the panes, the focused one marked.
func (b *workbench) tabLine(w int) string {
	var out []string
	tabs, separator := b.tabs(b.paneIDs(), b.focus, w)
	for _, t := range tabs {
		if t.id == b.focus && !b.prompt.isFocused() {
			out = append(out, t.marked())
		} else if b.sees(t.id) {
			out = append(out, draw.Title.Render(t.title))
		} else {
			out = append(out, draw.Muted.Render(t.title))
		}
	}
	if separator == tabBar {
		separator = draw.Muted.Render(tabBar)
	}
	return draw.Fit(strings.Join(out, separator), w)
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
	var out []string
	tabs, separator := b.tabs(p.group, p.id, p.w-2)
	for _, t := range tabs {
		switch {
		case t.id == b.focus && t.id == p.id && !b.prompt.isFocused():
			out = append(out, t.marked())
		case t.id == p.id:
			out = append(out, draw.Title.Render(t.title))
		default:
			out = append(out, draw.Muted.Render(t.title))
		}
	}
	return strings.Join(out, border.Rule(draw.Width(separator)))
}

package tui

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// A tiling divides a large window into boxes. It is either a single box that shows its panes as tabs, or a split into
// two smaller tilings.
type tiling struct {
	tabs    []paneID
	parts   []tiling
	stacked bool // if set, the parts are stacked vertically instead of side by side
	share   int  // the first part's share of the space, in percent
}

// tabs returns a tiling with a single box, which shows the panes first through last as tabs.
func tabs(first, last paneID) (t tiling) {
	for id := first; id <= last; id++ {
		t.tabs = append(t.tabs, id)
	}
	return t
}

func onePane(id paneID) tiling { return tabs(id, id) }

func sideBySide(share int, left, right tiling) tiling {
	return tiling{parts: []tiling{left, right}, share: share}
}

func stacked(share int, top, bottom tiling) tiling {
	return tiling{parts: []tiling{top, bottom}, share: share, stacked: true}
}

// stepping reports whether the learner is stepping through a run. If so, the layout favours the stepper's panes.
func (a arrangement) stepping() bool { return a.asking || slices.Contains(stepPanes, a.focus) }

// tiling chooses the layout for a window of w by h cells, based on what the learner is doing. For example, stepping
// through a run gives the Partitions pane the full width, because records are wide.
func (a arrangement) tiling(w, h int) tiling {
	short := h < stackedHeight
	data, source := tabs(pstatesPane, journalPane), tabs(sourcePane, costPane)
	task := 50
	if a.longTask {
		task = max(task, min(65, 100*(draw.ProseWidth+5)/w))
	}
	switch {
	case a.asking:
		return sideBySide(45, tabs(taskPane, journalPane), source)
	case a.deploys && a.has(clusterPane) || a.watchesCluster():
		share, left := 59, tabs(taskPane, sourcePane)
		if a.deploys {
			share = max(share, (100*commandsWidth+w-1)/w)
		}
		if !short {
			left = stacked(50, onePane(taskPane), tabs(verdictPane, sourcePane))
		}
		return sideBySide(share, left, tabs(clusterPane, costPane))
	case !a.stepping() && !short && a.reviews:
		return sideBySide(50, onePane(verdictPane), stacked(25, onePane(taskPane), tabs(partitionsPane, costPane)))
	case !a.stepping() && short:
		return sideBySide(task, tabs(taskPane, verdictPane), tabs(partitionsPane, costPane))
	case !a.stepping():
		return sideBySide(task, onePane(taskPane), stacked(50, onePane(verdictPane), tabs(partitionsPane, costPane)))
	case short:
		return sideBySide(36, tabs(taskPane, partitionsPane), sideBySide(45, data, source))
	case !a.has(taskPane):
		return stacked(55, sideBySide(61, onePane(partitionsPane), onePane(pstatesPane)),
			sideBySide(42, onePane(journalPane), source))
	case h < tallHeight:
		return stacked(55, tabs(taskPane, partitionsPane), sideBySide(42, data, source))
	}
	return stacked(33, sideBySide(50, onePane(taskPane), onePane(verdictPane)),
		stacked(50, onePane(partitionsPane), sideBySide(42, data, source)))
}

// tile divides the rectangle r among the panes of the tiling t. It returns the panes with their rectangles, ordered
// from left to right and from top to bottom.
func (a arrangement) tile(t tiling, r rect) []placed {
	if t.parts == nil {
		p := a.place(t.tabs)
		p.rect = r
		return []placed{p}
	}
	first, second := r, r
	if t.stacked {
		first.h = a.topHeight(t, r.h)
		second.y, second.h = r.y+first.h, r.h-first.h
	} else {
		first.w = r.w * t.share / 100
		second.x, second.w = r.x+first.w, r.w-first.w
	}
	return append(a.tile(t.parts[0], first), a.tile(t.parts[1], second)...)
}

// minBoxHeight is the minimum height of a box, including its border.
const minBoxHeight = 7

// topHeight divides h lines between two stacked parts, and returns the height of the upper part. The upper part
// normally gets t.share percent. Lines that one part does not need go to the other. A focused text pane gets all the
// lines that it needs, as long as the other part keeps minBoxHeight.
func (a arrangement) topHeight(t tiling, h int) int {
	need := func(t tiling) (lines int, preferred bool) {
		if p := a.place(t.tabs); t.parts == nil && a.needs[p.id] > 0 {
			return a.needs[p.id] + 2, p.id == a.focus && !a.stepping()
		}
		return h, false
	}
	top, preferTop := need(t.parts[0])
	bottom, preferBottom := need(t.parts[1])
	n := max(min(top, h-bottom), min(h*t.share/100, max(top, h-bottom)))
	if preferTop {
		n = max(n, top)
	} else if preferBottom {
		n = min(n, h-bottom)
	}
	return max(minBoxHeight, min(n, h-minBoxHeight))
}

// place chooses the visible pane among a group of tabs. This is normally the most recently focused pane. While the
// learner steps through a run, the stepper's panes take precedence.
func (a arrangement) place(group []paneID) placed {
	rank := func(id paneID) int {
		if id == a.focus || a.stepping() && slices.Contains(stepPanes, id) {
			return a.shown[id] + a.turns + 1
		}
		return a.shown[id]
	}
	p := placed{titled: true}
	for _, id := range group {
		if !a.has(id) {
			continue
		}
		if len(p.group) == 0 || rank(id) > rank(p.id) {
			p.id = id
		}
		p.group = append(p.group, id)
	}
	return p
}

// fitPanes adapts the layout to the number of lines that each pane needs. If the Task pane has the focus and its text
// does not fit, the pane may also get wider.
func (m *model) fitPanes() {
	b := m.bench
	b.longTask = false
	m.measurePanes()
	if b.focus == taskPane && !m.atPrompt() && b.needs[taskPane] > m.focused().h {
		b.longTask = true
		m.measurePanes()
	}
}

// measurePanes records how many lines the visible panes need at their current widths.
func (m *model) measurePanes() {
	b := m.bench
	for _, p := range layout(m.w, m.h, b.arrangement).panes {
		w, need := p.inner().w-2, 0
		task, cost := b.task, b.cost // copy the views, because Render changes their scroll positions
		switch {
		case b.project != nil && p.id == taskPane && b.project.ran != nil:
			need = max(1, len(b.project.outputLines()))
		case !p.titled, b.project != nil && p.id != partitionsPane:
		case p.id == taskPane:
			need = len(task.Render(w, m.h, m.taskInfo()))
		case p.id == verdictPane:
			lines, _, _ := b.verdict.lines(w, m.try(), m.goOn())
			need = len(lines)
		case p.id == costPane:
			need = len(cost.Render(w, m.h, m.try()))
		case p.id == partitionsPane:
			need = b.travel.PartitionsHeight()
		}
		b.needs[p.id] = need
	}
}

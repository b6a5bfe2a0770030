package tui

import "slices"

// A tiling divides a large window into boxes. It is either a single box that shows its panes as tabs, or a split into
// two smaller tilings.
type tiling struct {
	tabs    []paneID
	parts   []tiling
	stacked bool // if set, the parts are stacked vertically instead of side by side
	share   int  // the first part's share of the space, in percent
}

// tabs returns a tiling with a single box, which shows the given panes as tabs.
func tabs(panes ...paneID) tiling { return tiling{tabs: panes} }

func sideBySide(share int, left, right tiling) tiling {
	return tiling{parts: []tiling{left, right}, share: share}
}

func stacked(share int, top, bottom tiling) tiling {
	return tiling{parts: []tiling{top, bottom}, share: share, stacked: true}
}

// stepping reports whether the learner is stepping through a run.
func (a arrangement) stepping() bool { return a.asking || slices.Contains(stepPanes, a.focus) }

// tiling chooses the layout for a window of w by h cells. The layout does not depend on the focus or on the contents
// of the panes, so the panes stay where they are. Texts are on the left, and the run is on the right.
func (a arrangement) tiling(w, h int) tiling {
	short, large := h < stackedHeight, w >= wideWidth && h >= tallHeight
	data, source := tabs(partitionsPane, pstatesPane, journalPane), tabs(sourcePane)
	// The Cost pane never shares a box with the Source pane, which shows the cost of each line beside it.
	reports := tabs(verdictPane, clusterPane, costPane)
	texts := tabs(taskPane, verdictPane, clusterPane, costPane)
	wholeRun := stacked(58, sideBySide(65, tabs(partitionsPane), tabs(pstatesPane)),
		sideBySide(38, tabs(journalPane), source))
	switch {
	case a.asking:
		return sideBySide(45, tabs(taskPane, verdictPane, partitionsPane, pstatesPane, journalPane),
			tabs(sourcePane, clusterPane, costPane))
	case a.teaches:
		return sideBySide((100*min(lessonWidth, w-minRunWidth)+w-1)/w, tabs(taskPane), tabs(stepPanes...))
	case a.deploys && a.has(clusterPane):
		left := stacked(42, tabs(taskPane, verdictPane), tabs(stepPanes...))
		if h >= tallHeight {
			left = stacked(55, stacked(55, tabs(taskPane), tabs(verdictPane)), tabs(stepPanes...))
		}
		if short {
			left = tabs(taskPane, verdictPane, partitionsPane, pstatesPane, journalPane, sourcePane)
		}
		return sideBySide(max(59, (100*commandsWidth+w-1)/w), left, tabs(clusterPane, costPane))
	case !a.has(taskPane) && a.has(clusterPane):
		return sideBySide(66, data, tabs(clusterPane))
	case !a.has(taskPane) && short:
		return sideBySide(50, data, source)
	case !a.has(taskPane):
		return wholeRun
	case short:
		return sideBySide(45, texts, tabs(stepPanes...))
	case a.reviews:
		texts = stacked(25, tabs(taskPane), reports)
	case h >= tallHeight:
		texts = stacked(50, tabs(taskPane), reports)
	}
	if large {
		return sideBySide(34, texts, wholeRun)
	}
	dataShare := 58
	if a.promptRows > 1 { // the boxes keep their height
		dataShare = 68
	}
	return sideBySide(max(42, min(50, (100*verdictWidth+w-1)/w)), texts, stacked(dataShare, data, source))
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
		first.h = r.h * t.share / 100
		second.y, second.h = r.y+first.h, r.h-first.h
	} else {
		first.w = r.w * t.share / 100
		second.x, second.w = r.x+first.w, r.w-first.w
	}
	return append(a.tile(t.parts[0], first), a.tile(t.parts[1], second)...)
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

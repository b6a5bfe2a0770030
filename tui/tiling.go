package tui

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
)

// A tiling divides a large window into boxes. It is either a single box that shows its panes as tabs, or a split into
// two smaller tilings.
type tiling struct {
	tabs    []pane.ID
	parts   []tiling
	stacked bool // if set, the parts are stacked vertically instead of side by side
	share   int  // the first part's share of the space, in percent
	// The first of two stacked parts grows to wanted rows, as long as the second keeps spare rows.
	wanted, spare int
}

// tabs returns a tiling with a single box, which shows the given panes as tabs.
func tabs(panes ...pane.ID) tiling { return tiling{tabs: panes} }

func sideBySide(share int, left, right tiling) tiling {
	return tiling{parts: []tiling{left, right}, share: share}
}

func stacked(share int, top, bottom tiling) tiling {
	return tiling{parts: []tiling{top, bottom}, share: share, stacked: true}
}

// stepping reports whether the learner is stepping through a run.
func (a arrangement) stepping() bool { return a.asking || slices.Contains(pane.OfRun, a.focus) }

// boxes chooses the layout for a window of w by h cells. The layout does not depend on the focus or on the contents
// of the panes, so the panes stay where they are, except that the box of a task on a cluster can grow. Texts are on the
// left, and the run is on the right.
func (a arrangement) boxes(w, h int) tiling {
	if a.asking {
		return sideBySide(textShare(45, w), tabs(pane.Task, pane.Verdict, pane.Partitions, pane.PStates, pane.Journal),
			tabs(pane.Source, pane.Cluster, pane.Cost))
	}
	return a.tiling(a, w, h)
}

// Parts that several layouts share. The Cost pane never shares a box with the Source pane, which shows the cost of each
// line beside it.
var (
	dataBox    = tabs(pane.Partitions, pane.PStates, pane.Journal)
	sourceBox  = tabs(pane.Source)
	reportsBox = tabs(pane.Verdict, pane.Cluster, pane.Cost)
	textsBox   = tabs(pane.Task, pane.Verdict, pane.Cluster, pane.Cost)
	wholeRun   = stacked(58, sideBySide(65, tabs(pane.Partitions), tabs(pane.PStates)),
		sideBySide(38, tabs(pane.Journal), sourceBox))
)

func exerciseTiling(a arrangement, w, h int) tiling {
	if h >= tallHeight {
		return a.besideRun(stacked(40, tabs(pane.Task), reportsBox), w, h)
	}
	return a.besideRun(textsBox, w, h)
}

// projectTiling shows the output and the verdict together.
func projectTiling(a arrangement, w, h int) tiling {
	return a.besideRun(stacked(27, tabs(pane.Task), reportsBox), w, h)
}

func (a arrangement) besideRun(texts tiling, w, h int) tiling {
	switch {
	case h < stackedHeight:
		return sideBySide(textShare(45, w), textsBox, tabs(pane.OfRun...))
	case w >= wideWidth && h >= tallHeight:
		return sideBySide(textShare(34, w), texts, wholeRun)
	}
	dataShare := 58
	if a.promptRows > 1 { // the boxes keep their height
		dataShare = 68
	}
	return sideBySide(textShare(50, w), texts, stacked(dataShare, dataBox, sourceBox))
}

// textShare returns the share of the column with the Verdict pane: the usual one, or more if the verdict needs it.
func textShare(usual, w int) int {
	if w < twoPanesWidth {
		return usual
	}
	return max(usual, (100*verdictWidth+w-1)/w)
}

// clusterExerciseTiling gives the cluster a column, and the task room for long commands. The task also takes rows from
// the data below it, unless there is data and the learner is browsing it or changing it at the prompt.
func clusterExerciseTiling(a arrangement, w, h int) tiling {
	const (
		borderRows, marginColumns = 2, 4
		placeholderRows           = 2 + borderRows
		fewRows                   = minAppLanes + borderRows
	)
	share, taskRows := max(59, (100*commandsWidth+w-1)/w), 0
	usesData := a.stepping() || a.promptRows > 1 && !a.noRun
	if task := a.find(pane.Task); task.Rows != nil && !usesData {
		taskRows = task.Rows(w*share/100-marginColumns) + borderRows
	}
	texts := tabs(pane.Task, pane.Verdict)
	left := stacked(42, texts, tabs(pane.OfRun...))
	switch {
	case h < stackedHeight:
		left = tabs(pane.Task, pane.Verdict, pane.Partitions, pane.PStates, pane.Journal, pane.Source)
	case a.place(texts.tabs).id == pane.App: // the task's box has fewer than minAppRows
		left.share = 64
	case h >= tallHeight:
		verdictRows := h / 5
		texts = stacked(55, tabs(pane.Task), tabs(pane.Verdict))
		texts.wanted, texts.spare = taskRows, verdictRows
		left = stacked(55, texts, tabs(pane.OfRun...))
		left.wanted = taskRows + verdictRows
	default:
		left.wanted = taskRows
	}
	left.spare = fewRows
	if a.noRun {
		left.spare = placeholderRows
	}
	return sideBySide(share, left, tabs(pane.Cluster, pane.Cost))
}

func sampleTiling(_ arrangement, w, _ int) tiling {
	return sideBySide((100*min(lessonWidth, w-minRunWidth)+w-1)/w, tabs(pane.Task), tabs(pane.OfRun...))
}

func inspectTiling(arrangement, int, int) tiling { return sideBySide(66, dataBox, tabs(pane.Cluster)) }

func recordingTiling(_ arrangement, _, h int) tiling {
	if h < stackedHeight {
		return sideBySide(50, dataBox, sourceBox)
	}
	return wholeRun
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
		first.h = max(r.h*t.share/100, min(t.wanted, r.h-t.spare))
		second.y, second.h = r.y+first.h, r.h-first.h
	} else {
		first.w = r.w * t.share / 100
		second.x, second.w = r.x+first.w, r.w-first.w
	}
	return append(a.tile(t.parts[0], first), a.tile(t.parts[1], second)...)
}

// place chooses the visible pane among a group of tabs. This is normally the most recently focused pane. While the
// learner steps through a run, the stepper's panes take precedence.
func (a arrangement) place(group []pane.ID) placed {
	rank := func(id pane.ID) int {
		if id == a.focus || a.stepping() && slices.Contains(pane.OfRun, id) {
			return a.shown[id] + a.turns + 1
		}
		return a.shown[id]
	}
	p := placed{titled: true}
	for _, tab := range a.panes {
		id := tab.ID
		if !slices.Contains(group, cmp.Or(tab.Beside, id)) {
			continue
		}
		if len(p.group) == 0 || rank(id) > rank(p.id) {
			p.id = id
		}
		p.group = append(p.group, id)
	}
	return p
}

package tui

import (
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
)

// Below this size only a notice is drawn.
const (
	minWidth  = 60
	minHeight = 16
)

// From these sizes on, the workbench has columns, then two boxes for the run, and then a box for each pane.
const (
	columnsWidth  = 112
	columnsHeight = 20
	stackedHeight = 32
	tallHeight    = 48
	wideWidth     = 180
)

// commandsWidth is what the task needs to show whole lines of a shell, as in a window of 80 columns.
const commandsWidth = 80

// Beside the run of a sample, a lesson keeps its width if the run's pane has room for a box.
const (
	lessonWidth = 82
	minRunWidth = 32
)

// From twoPanesWidth on, the box of the Verdict pane is at least verdictWidth wide: 80 columns and its border.
const (
	twoPanesWidth = 160
	verdictWidth  = 82
)

// A narrow window shows the lanes below the App pane if both get their least useful height.
const (
	minAppRows  = 12
	minAppLanes = 4
)

// minStagedAppRows is what the App pane keeps below the nodes: the users, a profile, a list and an item.
const minStagedAppRows = 4

// rect is a part of the screen.
type rect struct{ x, y, w, h int }

func (r rect) has(x, y int) bool {
	return x >= r.x && x < r.x+r.w && y >= r.y && y < r.y+r.h
}

// placed is a pane on the screen, with the panes that share its place. If titled, it has a border with
// their titles.
type placed struct {
	id     pane.ID
	group  []pane.ID
	titled bool
	rect
}

// frame is where everything is on the screen. What is not there has no height.
type frame struct {
	head, tabs, stage, strip, prompt, foot rect
	rules                                  []rect
	panes                                  []placed
}

// arrangement is what the layout of the workbench depends on besides the size.
type arrangement struct {
	panes []pane.Pane
	focus pane.ID
	// shown records in which turn each pane was last focused. The latest pane of a group is on top.
	shown map[pane.ID]int
	turns int
	zoom  bool
	// asking says that a print is being predicted: the source gets the most room.
	asking bool
	// noRun is set while the panes of the run show only why they are empty.
	noRun bool
	// tiling divides a large window.
	tiling func(a arrangement, w, h int) tiling
	// below is how many lines more than two are under the panes.
	below int
	// offer has the lines that replace the strip during the ending of a route.
	offer []string
	// stage has the nodes that the ending shows above the App pane. While it is not nil, that pane has the full width.
	stage []string
	// promptRows is the height of the prompt: 0 if there is none, and 1 while it is closed.
	promptRows int
	// pinned is set if the first pane is always visible. In a narrow window, pinnedRows is its height, and the pane of
	// the run is below that.
	pinned     bool
	pinnedRows int
}

// find returns a pane. Its ID is "" if the workbench does not have it.
func (a arrangement) find(id pane.ID) pane.Pane {
	for _, p := range a.panes {
		if p.ID == id {
			return p
		}
	}
	return pane.Pane{}
}

func (a arrangement) has(id pane.ID) bool { return a.find(id).ID != "" }

func (a arrangement) paneIDs() []pane.ID {
	ids := make([]pane.ID, len(a.panes))
	for i, p := range a.panes {
		ids[i] = p.ID
	}
	return ids
}

// layout places the workbench's parts.
func layout(w, h int, a arrangement) frame {
	staged := a.stage != nil && a.focus == pane.App
	columns := w >= columnsWidth && h >= columnsHeight && !a.zoom && !staged
	rules := h >= 20
	f := frame{foot: rect{0, h - 1, w, 1}, prompt: rect{0, h - 1 - a.promptRows, w, a.promptRows}}
	stripRows, open := 2+a.below, a.promptRows > 1
	if open {
		stripRows = 1
	}
	stripRows = max(stripRows, len(a.offer))
	f.strip = rect{0, f.prompt.y - stripRows, w, stripRows}
	if a.pinned && !columns && !a.zoom {
		return a.belowSample(f)
	}
	top, bottom := 0, f.strip.y
	showsApp := a.focus == pane.App && !columns && !a.zoom
	if rules && !showsApp {
		bottom--
		f.rules = append(f.rules, rect{0, bottom, w, 1})
	}
	if !a.zoom {
		f.head = rect{0, 0, w, 1}
		top++
	}
	if columns {
		f.panes = a.tile(a.boxes(w, h), rect{0, top, w, bottom - top})
		return f
	}
	f.tabs = rect{0, top, w, 1}
	top++
	if staged && bottom-top-len(a.stage) >= minStagedAppRows {
		f.stage = rect{0, top, w, len(a.stage)}
		top += f.stage.h
	} else if rules && !a.zoom && !open {
		f.rules = append(f.rules, rect{0, top, w, 1})
		top++
	}
	f.panes = []placed{{id: a.focus, group: a.paneIDs(), rect: rect{0, top, w, bottom - top}}}
	if lanes := min((bottom-top)/3, bottom-top-minAppRows-1); showsApp && lanes >= minAppLanes {
		f.panes[0].h -= lanes + 1
		f.rules = append(f.rules, rect{0, bottom - lanes - 1, w, 1})
		f.panes = append(f.panes, placed{id: pane.Partitions, rect: rect{0, bottom - lanes, w, lanes}})
	}
	return f
}

// belowSample completes the frame of a lesson in a narrow window: the sample, and a pane of its run if there is room.
func (a arrangement) belowSample(f frame) frame {
	const minPaneRows = 4
	w, room := f.foot.w, f.strip.y-1
	f.head = rect{0, 0, w, 1}
	f.panes = []placed{{id: pane.Task, rect: rect{0, 1, w, room}}}
	if rest := room - a.pinnedRows - 1; rest >= minPaneRows {
		f.panes[0].h, f.tabs = a.pinnedRows, rect{0, 1 + a.pinnedRows, w, 1}
		f.panes = append(f.panes, placed{id: a.place(pane.OfRun).id, rect: rect{0, f.tabs.y + 1, w, rest}})
	}
	return f
}

// inner is the part of a placed pane that its content is in.
func (p placed) inner() rect {
	r := p.rect
	if p.titled {
		r = rect{r.x + 1, r.y + 1, r.w - 2, r.h - 2}
	}
	return r
}

// way is the rule between the panes and the strip: it shows how far one is in a run, and a click goes elsewhere.
func (f frame) way() rect {
	for _, r := range f.rules {
		if r.y == f.strip.y-1 {
			return r
		}
	}
	return rect{}
}

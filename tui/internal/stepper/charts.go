package stepper

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// This file draws the activity charts and the progress bar of a run.

// chartData is the data of one activity chart. A chart shows one kind of journal entry, such as writes. The run is
// divided into intervals, and cells holds the count for each interval.
type chartData struct {
	kind  journal.Kind
	cells []int
	most  int
}

// The rates type caches a run's charts of records, events and writes. The charts must be recomputed when their width
// changes.
type rates struct {
	of    *Travel
	width int
	all   []chartData
}

// ratedKinds lists the kinds of entries that are charted, with their labels.
var ratedKinds = []struct {
	kind journal.Kind
	name string
}{{journal.Append, "records"}, {journal.Event, "events"}, {journal.Write, "writes"}}

// minEntriesPerCell is how many journal entries a chart needs per screen column. With fewer, it would show only spikes.
//
// smoothingWindow is roughly how many entries a chart is smoothed over.
const (
	minEntriesPerCell = 4
	smoothingWindow   = 16
)

// curved reports whether to draw activity charts of width w. The journal must be long enough to fill that width, and
// none of it may be hidden from the user (t.Covered).
func (t *Travel) curved(w int) bool { return !t.Covered && w > 0 && len(t.All) >= minEntriesPerCell*w }

func newRates(t *Travel, w int) rates {
	r := rates{of: t, width: w, all: make([]chartData, len(ratedKinds))}
	if w <= 0 {
		return r
	}
	n := len(t.All)
	around := smoothingWindow * w / max(1, n) / 2
	for i := range r.all {
		r.all[i] = chartData{kind: ratedKinds[i].kind, cells: make([]int, w)}
	}
	for i, e := range t.All {
		for j := range r.all {
			if r.all[j].kind == e.Kind {
				at := i * w / n
				for c := max(0, at-around); c <= min(w-1, at+around); c++ {
					r.all[j].cells[c]++
				}
			}
		}
	}
	for i := range r.all {
		for _, n := range r.all[i].cells {
			r.all[i].most = max(r.all[i].most, n)
		}
	}
	return r
}

var levels = []rune("▁▂▃▄▅▆▇")

// chart draws the activity chart of the whole run, and marks the given cell as the current position.
func (r chartData) chart(current int) string {
	var before, after strings.Builder
	for i, n := range r.cells {
		l := levels[0]
		if n > 0 {
			l = levels[min(len(levels)-1, 1+(n*(len(levels)-2)+r.most/2)/r.most)]
		}
		if i < current {
			before.WriteRune(l)
		} else if i > current {
			after.WriteRune(l)
		}
	}
	return draw.Muted.Render(before.String()) + draw.Current.Render(draw.PositionGlyph) + draw.Muted.Render(after.String())
}

// cell returns the column of the current journal position in a chart that is w columns wide.
func (t *Travel) cell(w int) int {
	if len(t.All) == 0 {
		return 0
	}
	return min(w-1, t.Pos*w/len(t.All))
}

// PositionAt converts cell x of a progress bar to a journal position. The bar is w cells wide.
func (t *Travel) PositionAt(x, w int) int {
	return min(len(t.All), (x*len(t.All)+(w-1)/2)/max(1, w-1))
}

// ProgressBar draws a horizontal line of w cells that is bold up to the current position.
func (t *Travel) ProgressBar(w int) string {
	n := t.Pos * w / max(1, len(t.All))
	if n == 0 {
		return draw.Border.Render(draw.Rule(w))
	}
	return draw.Muted.Render(draw.Repeat("━", n-1)) + draw.Current.Render("━") + draw.Border.Render(draw.Rule(w-n))
}

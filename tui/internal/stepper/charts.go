package stepper

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// How much happened when in a run, as small charts; and how far one is in it.

// rate is how often entries of a kind came, by cell of a chart of the whole run.
type rate struct {
	kind  journal.Kind
	cells []int
	most  int
}

// rates are charts for a width, kept until it changes.
type rates struct {
	of    *Travel
	width int
	all   []rate
}

// ratedKinds are what is counted, with its name.
var ratedKinds = []struct {
	kind journal.Kind
	name string
}{{journal.Append, "records"}, {journal.Event, "events"}, {journal.Write, "writes"}}

// A chart is drawn when there are so many entries for each cell: of fewer there are spikes and no curve. To be calm it
// tells in a cell also of the entries around it, until there are enough.
const (
	leastInCell = 4
	calmInCell  = 16
)

// curved reports whether a run is long enough for a chart of w cells.
func (t *Travel) curved(w int) bool { return !t.Covered && w > 0 && len(t.All) >= leastInCell*w }

func newRates(t *Travel, w int) rates {
	r := rates{of: t, width: w, all: make([]rate, len(ratedKinds))}
	if w <= 0 {
		return r
	}
	n := len(t.All)
	around := calmInCell * w / max(1, n) / 2
	for i := range r.all {
		r.all[i] = rate{kind: ratedKinds[i].kind, cells: make([]int, w)}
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

// chart draws a rate up to the position, the place where it is, and what is still to come.
func (r rate) chart(here int) string {
	var before, after strings.Builder
	for i, n := range r.cells {
		l := levels[0]
		if n > 0 {
			l = levels[min(len(levels)-1, 1+(n*(len(levels)-2)+r.most/2)/r.most)]
		}
		if i < here {
			before.WriteRune(l)
		} else if i > here {
			after.WriteRune(l)
		}
	}
	return draw.Muted.Render(before.String()) + draw.Current.Render(draw.PositionGlyph) + draw.Muted.Render(after.String())
}

// cell is the cell of a line of w that stands for the position.
func (t *Travel) cell(w int) int {
	if len(t.All) == 0 {
		return 0
	}
	return min(w-1, t.Pos*w/len(t.All))
}

// PositionAt returns the position that cell x of a progress bar of w cells represents.
func (t *Travel) PositionAt(x, w int) int {
	return min(len(t.All), (x*len(t.All)+(w-1)/2)/max(1, w-1))
}

// ProgressBar draws a rule of w cells that is bold up to the position.
func (t *Travel) ProgressBar(w int) string {
	n := t.Pos * w / max(1, len(t.All))
	if n == 0 {
		return draw.Border.Render(draw.Rule(w))
	}
	return draw.Muted.Render(draw.Repeat("━", n-1)) + draw.Current.Render("━") + draw.Border.Render(draw.Rule(w-n))
}

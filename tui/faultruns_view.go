package tui

import (
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// futuresView shows two futures: beside each other where there is room for that, else one of them.
type futuresView struct {
	*futures
	side   int  // which is chosen
	alone  bool // there is only room for that one
	cursor int  // the row, of those below the sentences
	top    int
	folds  []folds // what happened

	highest int // the highest number of a task
}

// folds is a row of both, or, with more than 1, so many in a row that are the same.
type folds struct {
	row  int
	more int
}

// besideFold is how many rows that are the same are shown before and behind a difference.
const besideFold = 3

// futuresWidth is from which width on both have room beside each other.
const futuresWidth = 100

// most places of PStates that are listed; the sentence tells how many there are.
const mostUnlike = 50

func newFuturesView(f *futures) *futuresView {
	v := &futuresView{futures: f, side: isSide}
	for _, s := range f.of {
		for _, e := range s {
			v.highest = max(v.highest, e.Task)
		}
	}
	v.fold()
	return v
}

// fold lists what happened: where the runs are the same for long, how long. Alone, a run has nothing of the other.
func (v *futuresView) fold() {
	near := make([]bool, len(v.rows))
	for i, r := range v.rows {
		if !r.same() {
			for j := max(0, i-besideFold); j < min(len(near), i+besideFold+1); j++ {
				near[j] = true
			}
		}
	}
	v.folds = v.folds[:0]
	for i := 0; i < len(near); {
		n := 1
		for !near[i] && i+n < len(near) && !near[i+n] {
			n++
		}
		if !v.alone || v.rows[i].of[v.side] > 0 {
			v.folds = append(v.folds, folds{i, n})
		}
		i += n
	}
}

// choose shows a side, alone or not, and stays where it is in the run.
func (v *futuresView) choose(side int, alone bool) {
	if side == v.side && alone == v.alone {
		return
	}
	at := 0
	i := v.cursor - v.ends() - 1
	if i >= 0 && i < len(v.folds) {
		at = v.folds[i].row
	}
	v.side, v.alone = side, alone
	if v.fold(); i >= 0 {
		n := 0
		for n+1 < len(v.folds) && v.folds[n+1].row <= at {
			n++
		}
		v.cursor = v.ends() + 1 + n
	}
	v.by(0)
}

// ends is how many rows tell what PStates hold in the end: a head, those where they differ, and one for all others.
func (v *futuresView) ends() int { return 1 + min(len(v.places), mostUnlike) + 1 }

// count is how many rows there are: those of the end, a head and what happened.
func (v *futuresView) count() int { return v.ends() + 1 + len(v.folds) }

func (v *futuresView) by(d int) { v.cursor = max(0, min(v.cursor+d, v.count()-1)) }

// seek goes to the next row, or the one before, where the runs differ, and reports whether there is one.
func (v *futuresView) seek(d int) bool {
	first := v.ends() + 1
	differs := func(i int) bool { return i >= 0 && i < len(v.folds) && !v.rows[v.folds[i].row].same() }
	i := max(v.cursor-first, -1)
	for i += d; i >= 0 && i < len(v.folds); i += d {
		if differs(i) && !differs(i-1) {
			v.cursor = first + i
			return true
		}
	}
	return false
}

// entry is the position of what the cursor is on in the chosen run, 0 where that is no entry of it.
func (v *futuresView) entry() int {
	if i := v.cursor - v.ends() - 1; i >= 0 && i < len(v.folds) {
		return v.rows[v.folds[i].row].of[v.side]
	}
	return 0
}

// Render draws both, on all of the window but its last line.
func (v *futuresView) Render(w, h int) []string {
	inner, both := w-4, w >= futuresWidth
	v.choose(v.side, !both)
	var out []string
	for _, s := range v.outcome {
		out = append(out, draw.Wrap(s, inner)...)
	}
	out = draw.TruncateLines(out, max(2, h/4), inner)
	for i, l := range out {
		out[i] = draw.Notice.Render(l)
	}
	out = append(out, v.heads(inner, both))
	body := max(1, h-3-len(out))
	if v.cursor < v.top {
		v.top = v.cursor
	}
	v.top = max(v.top, v.cursor-body+1)
	v.top = max(0, min(v.top, v.count()-body))
	for i := v.top; i < min(v.top+body, v.count()); i++ {
		out = append(out, v.row(i, inner, both))
	}
	title := "Compare runs"
	if !both {
		title += " · tab to switch"
	}
	return draw.Frame(title, out, w, h-1)
}

// heads names the columns.
func (v *futuresView) heads(w int, both bool) string {
	names := [2]string{"original run", v.head()}
	style := func(side int) string {
		if side == v.side {
			return draw.Focused.Render(" " + names[side] + " ")
		}
		return draw.Muted.Render(" " + names[side] + " ")
	}
	if !both {
		return style(wasSide) + " " + style(isSide)
	}
	return draw.Fit(style(wasSide), columnOf(w)+valueview.SideGap) + style(isSide)
}

// columnOf is how wide each of two columns is.
func columnOf(w int) int { return (w - valueview.SideGap) / 2 }

// row draws a row.
func (v *futuresView) row(i, w int, both bool) string {
	here := i == v.cursor
	switch n := v.ends(); {
	case i == 0:
		return v.title("Final state", here)
	case i < n-1:
		return v.placeRow(v.places[i-1], w, both, here)
	case i == n-1:
		return v.mark(here) + draw.Muted.Render(draw.Truncate(v.alike(), w-2))
	case i == n:
		return v.title("Journal", here)
	default:
		at := v.folds[i-n-1]
		if at.more > 1 {
			return v.mark(here) + draw.Muted.Render("… "+entriesCount(at.more)+", identical in both runs")
		}
		return v.happened(v.rows[at.row], w, both, here)
	}
}

func (v *futuresView) mark(here bool) string {
	if here {
		return draw.Current.Render(draw.HereGlyph) + " "
	}
	return "  "
}

func (v *futuresView) title(s string, here bool) string { return v.mark(here) + draw.Title.Render(s) }

// alike says which PStates are.
func (v *futuresView) alike() string {
	more := ""
	if n := len(v.places) - mostUnlike; n > 0 {
		more = "… " + plural.Count(n, "more difference") + ". "
	}
	switch len(v.same) {
	case 0:
		if v.cut {
			return "Unknown: the journal is truncated."
		}
		return more
	case 1:
		return more + "Identical in both runs: " + v.same[0]
	}
	return more + "Identical in both runs: " + strings.Join(v.same, ", ")
}

// placeRow is what both runs have at a place in the end.
func (v *futuresView) placeRow(p spot, w int, both, here bool) string {
	name := p.pstate
	if p.path != "" {
		name += " " + p.path
	}
	name += ": "
	value := func(side int) string {
		if p.of[side] == "" {
			return draw.Muted.Render("missing")
		}
		return valueview.SideStyle(side).Render(p.of[side])
	}
	sign := " " + draw.Changed.Render(draw.DifferGlyph) + " "
	if !both {
		name = draw.Truncate(name, w*2/3)
		room := (w - 2 - draw.Width(name) - valueview.SideGap) / 2
		return v.mark(here) + name + draw.Truncate(value(wasSide), room) + sign + draw.Truncate(value(isSide), room)
	}
	col := columnOf(w)
	name = draw.Truncate(name, col*2/3)
	return v.mark(here) + draw.Fit(name+value(wasSide), col-2) + sign + draw.Truncate(name+value(isSide), col)
}

// happened is an entry, or two that are the same.
func (v *futuresView) happened(a twins, w int, both, here bool) string {
	sign := "   "
	switch {
	case a.differs:
		sign = " " + draw.Changed.Render(draw.DifferGlyph) + " "
	case !both && !a.same():
		sign = " " + draw.Changed.Render("+") + " "
	}
	if !both {
		text := v.told(a, v.side, w-2-valueview.SideGap)
		return v.mark(here) + draw.Fit(text, w-2-valueview.SideGap) + sign
	}
	col := columnOf(w)
	return v.mark(here) + draw.Fit(v.told(a, wasSide, col-2), col-2) + sign + v.told(a, isSide, col)
}

// told is what happened in a run, in w cells.
func (v *futuresView) told(a twins, side, w int) string {
	n := a.of[side]
	s := v.of[side]
	digits := len(strconv.Itoa(max(len(v.of[wasSide]), len(v.of[isSide]))))
	if n == 0 {
		return draw.Muted.Render(draw.AlignRight("·", digits))
	}
	e := s[n-1]
	at := ""
	if hasTask(e) {
		at = "t" + strconv.Itoa(e.Task)
	}
	taskWidth := len("t ") + max(2, len(strconv.Itoa(v.highest)))
	text := draw.Truncate(draw.AlignRight(strconv.Itoa(n), digits)+" "+draw.Pad(at, taskWidth)+draw.Pad(e.Kind.String(), 6)+" "+s.describe(e), w)
	if a.same() {
		return draw.Muted.Render(text)
	}
	return valueview.SideStyle(side).Render(text)
}

package stepper

import (
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// FaultRunsView shows the original run and the run with a fault side by side. On a narrow screen, it shows one run at a
// time.
type FaultRunsView struct {
	*FaultRuns
	// Side is the selected run: Original or Faulty.
	Side int
	// Single is true if the view shows only the selected run instead of both runs.
	Single bool
	cursor int // the index of the selected row; the summary's lines do not count as rows
	top    int
	center bool        // the next Render scrolls the cursor to the middle
	folds  []foldedRow // the screen rows that compare the two journals

	maxTask int
}

// foldedRow is one screen row in the comparison of two journals. Consecutive entries that are identical in both runs
// can be folded into one row. The count field is then the number of those entries.
type foldedRow struct {
	row   int
	count int
}

// contextRows is the number of identical rows shown as context before and after a difference.
const contextRows = 3

// sideBySideWidth is the minimum width for showing both runs side by side.
const sideBySideWidth = 100

// maxDifferences limits the PState differences that are listed. The summary gives the total.
const maxDifferences = 50

// NewFaultRunsView returns a view in which the run with the fault is selected.
func NewFaultRunsView(f *FaultRuns) *FaultRunsView {
	v := &FaultRunsView{FaultRuns: f, Side: Faulty}
	for _, s := range f.Journals {
		for _, e := range s {
			v.maxTask = max(v.maxTask, e.Task)
		}
	}
	v.fold()
	for i, folded := range v.folds {
		if v.isFocus(v.Rows[folded.row]) {
			v.cursor, v.center = v.finalStateRows()+1+i, true
		}
	}
	return v
}

func (v *FaultRunsView) isFocus(r AlignedRow) bool { return v.Focus > 0 && r.Pos[Faulty] == v.Focus }

// fold rebuilds v.folds, the list of rows to display. Like a diff, it collapses long stretches that are the same in
// both runs. If v.Single is set, it omits rows that belong only to the hidden run.
func (v *FaultRunsView) fold() {
	near := make([]bool, len(v.Rows))
	for i, r := range v.Rows {
		if !r.Identical() || v.isFocus(r) {
			for j := max(0, i-contextRows); j < min(len(near), i+contextRows+1); j++ {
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
		if !v.Single || v.Rows[i].Pos[v.Side] > 0 {
			v.folds = append(v.folds, foldedRow{i, n})
		}
		i += n
	}
}

// Select selects the Original or the Faulty run. If single is true, the other run is hidden. The cursor stays at the
// same point of the journal.
func (v *FaultRunsView) Select(side int, single bool) {
	if side == v.Side && single == v.Single {
		return
	}
	at := 0
	i := v.cursor - v.finalStateRows() - 1
	if i >= 0 && i < len(v.folds) {
		at = v.folds[i].row
	}
	v.Side, v.Single = side, single
	if v.fold(); i >= 0 {
		n := 0
		for n+1 < len(v.folds) && v.folds[n+1].row <= at {
			n++
		}
		v.cursor = v.finalStateRows() + 1 + n
	}
	v.Move(0)
}

// finalStateRows returns the height of the final-state section: a heading, the listed differences and a summary row.
func (v *FaultRunsView) finalStateRows() int { return 1 + min(len(v.Differences), maxDifferences) + 1 }

// count returns the number of rows in the view: the final-state section, the journal's heading, and the journal's rows.
func (v *FaultRunsView) count() int { return v.finalStateRows() + 1 + len(v.folds) }

// Move moves the cursor down by d rows, or up if d is negative.
func (v *FaultRunsView) Move(d int) { v.cursor = max(0, min(v.cursor+d, v.count()-1)) }

// SeekDifference moves to the next (d = 1) or previous (d = -1) group of differing entries, and reports whether there
// is one.
func (v *FaultRunsView) SeekDifference(d int) bool {
	first := v.finalStateRows() + 1
	differs := func(i int) bool { return i >= 0 && i < len(v.folds) && !v.Rows[v.folds[i].row].Identical() }
	i := max(v.cursor-first, -1)
	for i += d; i >= 0 && i < len(v.folds); i += d {
		if differs(i) && !differs(i-1) {
			v.cursor = first + i
			return true
		}
	}
	return false
}

// SelectedPosition returns the journal position of the entry under the cursor. A row pairs entries from two runs, and
// v.Side selects which one is meant. The result is 0 if that side of the row has no entry.
func (v *FaultRunsView) SelectedPosition() int {
	if i := v.cursor - v.finalStateRows() - 1; i >= 0 && i < len(v.folds) {
		return v.Rows[v.folds[i].row].Pos[v.Side]
	}
	return 0
}

// Render draws the comparison, with a border, for a window of w by h cells. It leaves the window's last line free.
func (v *FaultRunsView) Render(w, h int) []string {
	inner, sideBySide := w-4, w >= sideBySideWidth
	v.Select(v.Side, !sideBySide)
	var out []string
	for _, s := range v.Outcome {
		out = append(out, draw.Wrap(v.ids.Apply(s), inner)...)
	}
	out = draw.TruncateLines(out, max(2, h/4, h-4-v.count()), inner)
	for i, l := range out {
		out[i] = draw.Notice.Render(l)
	}
	out = append(out, v.headings(inner, sideBySide))
	body := max(1, h-3-len(out))
	if v.center {
		v.top, v.center = v.cursor-body/2, false
	}
	if v.cursor < v.top {
		v.top = v.cursor
	}
	v.top = max(v.top, v.cursor-body+1)
	v.top = max(0, min(v.top, v.count()-body))
	for i := v.top; i < min(v.top+body, v.count()); i++ {
		out = append(out, v.row(i, inner, sideBySide))
	}
	title := "Compare runs"
	if !sideBySide {
		title += " · tab to switch"
	}
	return draw.Frame(title, out, w, h-1)
}

// headings draws the column headings.
func (v *FaultRunsView) headings(w int, sideBySide bool) string {
	names := v.Labels
	if v.fault.Kind != "" {
		names[Original] = "original run"
	}
	style := func(side int) string {
		if side == v.Side {
			return draw.Focused.Render(" " + names[side] + " ")
		}
		return draw.Muted.Render(" " + names[side] + " ")
	}
	if !sideBySide {
		return style(Original) + " " + style(Faulty)
	}
	return draw.Fit(style(Original), columnWidth(w)+valueview.SideGap) + style(Faulty)
}

// columnWidth returns the width of one column when w cells are split into two columns.
func columnWidth(w int) int { return (w - valueview.SideGap) / 2 }

func (v *FaultRunsView) row(i, w int, sideBySide bool) string {
	selected := i == v.cursor
	switch n := v.finalStateRows(); {
	case i == 0:
		return v.title("Final state", selected)
	case i < n-1:
		return v.differenceRow(v.Differences[i-1], w, sideBySide, selected)
	case i == n-1:
		return v.mark(selected) + draw.Muted.Render(draw.Truncate(v.finalStateSummary(), w-2))
	case i == n:
		return v.title("Journal", selected)
	default:
		at := v.folds[i-n-1]
		if at.count > 1 {
			return v.mark(selected) + draw.Muted.Render("… "+CountEntries(at.count)+", identical in both runs")
		}
		return v.journalRow(v.Rows[at.row], w, sideBySide, selected)
	}
}

func (v *FaultRunsView) mark(selected bool) string {
	if selected {
		return draw.Current.Render(draw.HereGlyph) + " "
	}
	return "  "
}

func (v *FaultRunsView) title(s string, selected bool) string {
	return v.mark(selected) + draw.Title.Render(s)
}

// finalStateSummary returns a line such as "… 2 more differences. Identical in both runs: $$a, $$b".
func (v *FaultRunsView) finalStateSummary() string {
	more := ""
	if n := len(v.Differences) - maxDifferences; n > 0 {
		more = "… " + plural.Count(n, "more difference") + ". "
	}
	switch len(v.SamePStates) {
	case 0:
		if v.repartitioned {
			return more + "Not compared: the runs have different numbers of tasks."
		}
		if v.truncated {
			return "Unknown: the journal is truncated."
		}
		return more
	case 1:
		return more + "Identical in both runs: " + v.SamePStates[0]
	}
	return more + "Identical in both runs: " + strings.Join(v.SamePStates, ", ")
}

// differenceRow draws a row that is w cells wide. The row names a location in a PState, and shows that location's final
// value in each of the two runs.
func (v *FaultRunsView) differenceRow(p Difference, w int, sideBySide, selected bool) string {
	name := p.PState
	if len(p.Path) > 0 {
		name += " " + v.ids.Apply(strings.Join(p.Path, " › "))
	}
	name += ": "
	values := func(room int) (shown [2]string) {
		shown[Original], shown[Faulty] = p.Shown(v.ids, room)
		for side, text := range shown {
			style := valueview.SideStyle(side)
			if p.isMissing(side) {
				style = draw.Muted
			}
			shown[side] = style.Render(text)
		}
		return shown
	}
	sign := " " + draw.Changed.Render(draw.DifferGlyph) + " "
	if !sideBySide {
		name = draw.Truncate(name, w*2/3)
		shown := values((w - 2 - draw.Width(name) - valueview.SideGap) / 2)
		return v.mark(selected) + name + shown[Original] + sign + shown[Faulty]
	}
	col := columnWidth(w)
	name = draw.Truncate(name, col*2/3)
	shown := values(col - 2 - draw.Width(name))
	return v.mark(selected) + draw.Fit(name+shown[Original], col-2) + sign + name + shown[Faulty]
}

// journalRow draws one row of the comparison of two journals, in w cells.
func (v *FaultRunsView) journalRow(a AlignedRow, w int, sideBySide, selected bool) string {
	sign := "   "
	switch {
	case a.differs:
		sign = " " + draw.Changed.Render(draw.DifferGlyph) + " "
	case !sideBySide && !a.Identical():
		sign = " " + draw.Changed.Render("+") + " "
	}
	if !sideBySide {
		text := v.entryCell(a, v.Side, w-2-valueview.SideGap)
		return v.mark(selected) + draw.Fit(text, w-2-valueview.SideGap) + sign
	}
	col := columnWidth(w)
	return v.mark(selected) + draw.Fit(v.entryCell(a, Original, col-2), col-2) + sign + v.entryCell(a, Faulty, col)
}

// entryCell draws the journal entry on one side of a row, in at most w columns. The side is Original or Faulty.
func (v *FaultRunsView) entryCell(a AlignedRow, side, w int) string {
	n := a.Pos[side]
	s := v.Journals[side]
	digits := len(strconv.Itoa(max(len(v.Journals[Original]), len(v.Journals[Faulty]))))
	if n == 0 {
		return draw.Muted.Render(draw.AlignRight("·", digits))
	}
	e := s[n-1]
	at := ""
	if HasTask(e) {
		at = "t" + strconv.Itoa(e.Task)
	}
	taskWidth := len("t ") + max(2, len(strconv.Itoa(v.maxTask)))
	prefix := draw.AlignRight(strconv.Itoa(n), digits) + " " + draw.Pad(at, taskWidth) + draw.Pad(e.Kind.String(), 6)
	text := draw.Truncate(prefix+" "+v.ids.Apply(s.Describe(e)), w)
	if a.Identical() {
		return draw.Muted.Render(text)
	}
	return valueview.SideStyle(side).Render(text)
}

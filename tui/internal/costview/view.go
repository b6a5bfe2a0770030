// Package costview presents cost reports: as the Cost pane, and as text.
package costview

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// View is the Cost pane. It shows the cost report's notes and the load of each task. For each operation, it also
// compares the learner's counters with the reference solution's counters.
type View struct {
	draw.Scroll
	// Comparison, if not nil, follows the notes.
	Comparison *exercises.Comparison
	// cursor is the index of the selected note. Moving the cursor past the last note scrolls the pane line by line.
	cursor int
	limit  int // the highest valid cursor value, as of the last Render
}

// Move selects another note, or scrolls.
func (v *View) Move(d int) { v.cursor = max(0, min(v.cursor+d, v.limit)) }

// Selected returns the note of r under the cursor, or nil if there are no notes. r may be nil.
func (v *View) Selected(r *cost.Report) *cost.Note {
	if r == nil || len(r.Notes) == 0 {
		return nil
	}
	return &r.Notes[min(v.cursor, len(r.Notes)-1)]
}

// Render draws a report in w by h cells. source is the program that was measured.
func (v *View) Render(w, h int, r *cost.Report, source *stepper.SourceFile) []string {
	var lines []string
	last, top := max(0, len(r.Notes)-1), 0
	for i, n := range r.Notes {
		mark := "  "
		if i == min(v.cursor, last) {
			top, mark = len(lines), draw.Current.Render(draw.HereGlyph)+" "
		}
		lines = append(lines, mark+draw.Warning.Render(n.Code))
		lines = append(lines, draw.Indent(draw.Wrap(draw.Sanitize(n.Text), w-2), "  ")...)
		if n.At != "" {
			lines = append(lines, draw.Truncate("  "+draw.Code.Render(draw.OneLine(n.At))+"  "+source.TextAt(n.At), w))
		}
		lines = append(lines, "")
	}
	if c := v.Comparison; c != nil {
		lines = append(append(lines, ComparisonLines(c, w)...), "", draw.Title.Render("Your design in detail"))
	}
	all := r
	for i, r := range all.Clusters() {
		if i > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, ClusterHeading(all, i)...)
		for _, s := range r.Summary() {
			lines = append(lines, draw.Wrap(draw.Sanitize(s), w)...)
		}
		lines = append(lines, loadLines(r, w)...)
		if len(r.Operations) > 0 {
			lines = append(append(lines, ""), draw.Wrap(draw.Muted.Render(draw.Sanitize(Caption(r))), w)...)
		}
		for i := range r.Operations {
			lines = append(append(lines, ""), operationLines(r, &r.Operations[i], w)...)
		}
	}
	if v.limit = last; v.cursor >= last {
		v.limit += max(0, len(lines)-h-top)
	} else {
		// Overestimate the scroll limit for now. The exact limit is known only once the cursor reaches the last note.
		v.limit += len(lines)
	}
	v.cursor = min(v.cursor, v.limit)
	v.Top = top + max(0, v.cursor-last)
	return v.Visible(lines, w, h)
}

const costLabelWidth = len("reference ")

// loadLines draws two bar charts of the load per task, on the same scale: one for the learner's answer and one for the
// reference solution. If the pane is too narrow for one bar per task, each bar shows the busiest of several tasks.
func loadLines(r *cost.Report, w int) (lines []string) {
	if len(r.TaskLoad) < 2 {
		return nil
	}
	scale := r.BusiestTaskShare
	if r.ReferenceBalance != nil {
		scale = max(scale, r.ReferenceBalance.BusiestTaskShare)
	}
	row := func(label string, b *cost.Balance) {
		if len(b.TaskLoad) == 0 {
			return
		}
		room := max(1, w-costLabelWidth)
		var columns strings.Builder
		for tasks := range slices.Chunk(b.TaskLoad, (len(b.TaskLoad)+room-1)/room) {
			share := b.BusiestTaskShare * float64(slices.Max(tasks)) / float64(b.TaskLoad[b.BusiestTask])
			columns.WriteRune([]rune("·▁▂▃▄▅▆▇█")[min(8, int(math.Ceil(8*share/scale)))])
		}
		lines = append(lines, draw.Muted.Render(draw.Fit(label, costLabelWidth))+draw.Arrow.Render(columns.String()))
	}
	lines = append(lines, "", draw.Title.Render(fmt.Sprintf("Load of tasks 0 to %d", len(r.TaskLoad)-1)))
	if row("yours", &r.Balance); r.ReferenceBalance != nil {
		row("reference", r.ReferenceBalance)
	}
	return lines
}

// operationLines lists the costs of an operation, such as bytes written. It adds a chart for each cost that increases
// when the workload is scaled up.
func operationLines(r *cost.Report, op *cost.Operation, w int) []string {
	const label, cell = len("rows in sequence"), len(" reference")
	head := draw.Title.Render(draw.OneLine(op.Name))
	lines := []string{head}
	if op.Reference != nil {
		columns := draw.Muted.Render(draw.AlignRight("yours", cell) + draw.AlignRight("reference", cell+1))
		if lines = append(lines, draw.Spaces(label+2)+columns); draw.Width(head) <= label+2+cell-len(" yours") {
			lines = []string{head + draw.DropLeft(lines[1], draw.Width(head))}
		}
	}
	for _, c := range append([]cost.Counter{cost.Requests}, cost.Counters...) {
		own := c.Of(op.Counts)
		line := "  " + draw.Fit(c.Label, label) + draw.AlignRight(c.Format(own), cell)
		if op.Reference != nil {
			own += c.Of(*op.Reference)
			line += draw.Muted.Render(draw.AlignRight(c.Format(c.Of(*op.Reference)), cell+1))
		}
		if own > 0 {
			lines = append(lines, line)
		}
	}
	if op.Growth == nil || op.Reference == nil {
		for _, phrase := range r.Growing(op) {
			lines = append(lines, draw.Indent(draw.Wrap(draw.Warning.Render(phrase), w-2), "  ")...)
		}
		return lines
	}
	for _, c := range cost.Counters {
		grows := func(own, reference []string) bool {
			return slices.Contains(own, c.Name) || slices.Contains(reference, c.Name)
		}
		if s := r.Scale; grows(op.Growth.WithData, op.ReferenceGrowth.WithData) {
			lines = append(lines, growthLines(op, c, cost.MoreData, "items", s.Size, s.LargeSize, w)...)
		}
		if s := r.Scale; grows(op.Growth.WithTasks, op.ReferenceGrowth.WithTasks) {
			lines = append(lines, growthLines(op, c, cost.MoreTasks, "tasks", s.Tasks, s.ManyTasks, w)...)
		}
	}
	return lines
}

// growthLines draws four bars that show how counter c grows with the workload. The first two show the cost of the
// learner's module in the base run and in the scaled-up run. The last two show the same for the reference solution.
func growthLines(op *cost.Operation, c cost.Counter, run cost.Run, unit string, from, to, w int) []string {
	values := []float64{
		c.Of(op.In(cost.Base).Counts), c.Of(op.In(run).Counts), c.Of(op.ReferenceIn(cost.Base)), c.Of(op.ReferenceIn(run)),
	}
	lines := []string{draw.Truncate(fmt.Sprintf("  %s with %d and %d %s", c.Label, from, to, unit), w)}
	room := max(1, min(40, w-costLabelWidth-len("  800  999 kB")))
	for i, v := range values {
		style := draw.Warning
		if i >= 2 {
			style = draw.Muted
		}
		bar := strings.Repeat("█", int(math.Round(float64(room)*v/slices.Max(values))))
		if bar == "" {
			bar = "▏"
		}
		who := []string{"yours", "", "reference", ""}[i]
		size := fmt.Sprintf("%3d ", []int{from, to}[i%2])
		lines = append(lines, "  "+draw.Muted.Render(draw.Fit(who, costLabelWidth)+size)+style.Render(bar)+" "+c.Format(v))
	}
	return lines
}

package stepper

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// This file draws two kinds of gauges. One shows the phase of a microbatch. The other shows how many rows are buffered
// in a join or group of a Batch block.

const gaugeWidth = 6

// The fills function draws a module's gauges in at most maxLines lines. They show the progress of each microbatch, and
// the number of rows waiting in each join or group.
func fills(m *journal.Module, w, maxLines int) []string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(m.Batches)) {
		out = append(out, labelledGauge(gauge(m.Batches[name]), phase(m.Batches[name]), w)...)
	}
	for _, p := range rowBuffers(m) {
		label := fmt.Sprintf("%s: %s on %s", p.name, plural.Count(p.rows, "row"), plural.Count(p.tasks, "task"))
		out = append(out,
			labelledGauge(draw.Arrow.Render(draw.Repeat(draw.RowGlyph, min(p.rows, gaugeWidth))), label, w)...)
	}
	if len(out) > maxLines {
		return append(out[:maxLines-1], draw.Muted.Render("…"))
	}
	return out
}

// labelledGauge draws a gauge and its label, on two lines if necessary.
func labelledGauge(gauge, label string, w int) []string {
	lines := draw.Wrap(label, w-gaugeWidth-1)
	if len(lines) > 2 {
		lines = append(lines[:1], draw.Truncate(lines[1]+" …", w-gaugeWidth-1))
	}
	for i := range lines {
		lines[i] = draw.Muted.Render(lines[i])
	}
	return draw.Indent(lines, draw.Fit(gauge, gaugeWidth)+" ")
}

// gauge draws the progress of a microbatch through its phases: processing, committing and done.
func gauge(e *journal.Entry) string {
	n := map[string]int{journal.PhaseWorks: 1, journal.PhaseCommits: 2, journal.PhaseDone: 3}[e.Why]
	if e.Why == journal.PhaseFailed {
		return draw.Failure.Render("✗")
	}
	style := draw.Arrow
	if n == 3 {
		style = draw.Success
	}
	return style.Render(draw.Repeat("▰", n)) + draw.Muted.Render(draw.Repeat("▱", 3-n))
}

// A rowBuffer describes the buffered rows of one join or group, summed over all tasks.
type rowBuffer struct {
	name        string
	rows, tasks int
	since       int64
}

// rowBuffers returns the joins and groups that have buffered rows, oldest first.
func rowBuffers(m *journal.Module) []rowBuffer {
	buffers := map[[2]string]*rowBuffer{}
	for at, e := range m.Rows {
		k := [2]string{at.At, at.Object}
		p := buffers[k]
		if p == nil {
			p = &rowBuffer{name: at.Object, since: e.ID}
			buffers[k] = p
		}
		p.rows += e.To
		p.tasks++
		p.since = min(p.since, e.ID)
	}
	var out []rowBuffer
	for _, p := range buffers {
		out = append(out, *p)
	}
	slices.SortFunc(out, func(a, b rowBuffer) int {
		return cmp.Or(cmp.Compare(a.since, b.since), cmp.Compare(a.name, b.name))
	})
	return out
}

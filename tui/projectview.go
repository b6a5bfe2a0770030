package tui

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// reviewView is the Verdict pane of a project.
type reviewView struct {
	draw.Scroll
	cursor int
	// above and below are the numbers of lines of the selected item that were out of view at the last Render.
	above, below int
}

// move selects another of the n items. If the selected item is longer than the pane, move first scrolls through it.
func (v *reviewView) move(d, n int) {
	if d > 0 && v.below > 0 || d < 0 && v.above > 0 {
		v.By(max(-v.above, min(d, v.below)))
		return
	}
	v.cursor = max(0, min(v.cursor+d, n-1))
}

// Render draws the pane in w by h cells.
func (v *reviewView) Render(w, h int, p *project) []string {
	lines := []string{p.status()}
	if p.report != nil {
		lines = draw.Wrap(draw.Sanitize(p.report.Conclusion()), w)
	}
	var from, to int
	for i, it := range p.items() {
		start := len(lines)
		lines = append(append(lines, ""), it.lines(w, p, i == v.cursor)...)
		if i == v.cursor {
			if to = len(lines); i > 0 {
				from = start
			}
		}
	}
	if now := [2]int{v.cursor + 1, h}; now != v.Followed && to > from {
		v.Followed = now
		v.Reveal(to-1, h)
		v.Reveal(from, h)
	}
	lines = v.Visible(lines, w, h)
	v.above, v.below = max(0, v.Top-from), max(0, to-v.Top-h)
	return lines
}

func (it reviewItem) lines(w int, p *project, selected bool) []string {
	mark, style := "  ", draw.Muted
	if selected {
		mark = draw.Current.Render(draw.HereGlyph) + " "
	}
	switch it.Level {
	case review.Error:
		style = draw.Failure
	case review.Advice:
		style = draw.Warning
	}
	lines := []string{mark + style.Render(it.heading)}
	if it.marked() != "" {
		lines = append(lines, draw.Indent(positionLines(p.source, it.At, w-2), "  ")...)
	}
	text := draw.Sanitize(it.body())
	if l := it.lesson(); l != nil {
		text += "\n" + draw.Muted.Render("Lesson: "+l.Title)
	}
	return append(lines, draw.Indent(draw.Wrap(text, w-2), "  ")...)
}

// status describes the state of the review in a few words.
func (r results) status() string {
	switch {
	case r.ran == nil:
		return draw.Muted.Render(draw.BusyGlyph + " running Main")
	case !r.done():
		return draw.Muted.Render(strings.TrimSuffix(draw.BusyGlyph+" reviewing · "+draw.OneLine(r.check), " · "))
	case r.err != nil || len(r.report.Problems) > 0 && r.report.Errors() == 0:
		return draw.Failure.Render("✗ not reviewed")
	case r.report.Errors() > 0:
		return draw.Failure.Render("✗ " + plural.Count(r.report.Errors(), "error"))
	case len(r.report.Findings) > 0:
		return draw.Warning.Render("• advice, no errors found")
	case r.report.Incomplete:
		return draw.Warning.Render("• no findings, incomplete")
	}
	return draw.Success.Render("no findings")
}

const noProjectCost = "There are no costs to report. They appear when Main uses a module and returns no error."

// projectLines draws the panes of a project that differ from those of an exercise.
func (b *bench) projectLines(id paneID, w, h int) []string {
	switch p := b.project; {
	case id == verdictPane:
		return b.review.Render(w, h, p)
	case id == costPane && (p.measured || p.done()) && (p.cost == nil || len(p.cost.Operations) == 0):
		return draw.Wrap(noProjectCost, w)
	case id == costPane:
		return b.cost.Render(w, h, &attempt{cost: p.cost, measuring: !p.measured})
	case p.ran == nil:
		return []string{p.status()}
	case p.ran.FullOutput() == "":
		return []string{draw.Muted.Render("Main printed nothing.")}
	}
	return b.task.Visible(b.project.outputLines(), w, h)
}

// outputLines returns what Main printed. The lines are cached, because the output can be large.
func (p *project) outputLines() []string {
	if p.output == nil {
		p.output = draw.SplitLines(draw.Sanitize(p.ran.FullOutput()))
	}
	return p.output
}

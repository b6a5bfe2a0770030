package subject

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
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
func (v *reviewView) Render(w, h int, p *Project) []string {
	lines := []string{p.Status()}
	if p.Report != nil {
		lines = draw.Wrap(draw.Sanitize(p.Report.Conclusion()), w)
	}
	var from, to int
	for i, it := range p.Items() {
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

func (it ReviewItem) lines(w int, p *Project, selected bool) []string {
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
	lines := []string{mark + style.Render(it.Heading)}
	if it.Marked() != "" {
		lines = append(lines, draw.Indent(verdictview.PositionLines(p.Source, it.At, w-2), "  ")...)
	}
	text := draw.Sanitize(it.Body())
	if l := it.FindLesson(); l != nil {
		text += "\n" + draw.Muted.Render("Lesson: "+l.Title)
	}
	return append(lines, draw.Indent(draw.Wrap(text, w-2), "  ")...)
}

// Status describes the state of the review in a few words.
func (r Results) Status() string {
	switch {
	case r.Ran == nil:
		return draw.Muted.Render(draw.BusyGlyph + " running Main")
	case !r.Done():
		return draw.Muted.Render(strings.TrimSuffix(draw.BusyGlyph+" reviewing · "+draw.OneLine(r.Check), " · "))
	case r.Err != nil || len(r.Report.Problems) > 0 && r.Report.Errors() == 0:
		return draw.Failure.Render("✗ not reviewed")
	case r.Report.Errors() > 0:
		return draw.Failure.Render("✗ " + plural.Count(r.Report.Errors(), "error"))
	case len(r.Report.Findings) > 0:
		return draw.Warning.Render("• advice, no errors found")
	case r.Report.Incomplete:
		return draw.Warning.Render("• no findings, incomplete")
	}
	return draw.Success.Render("no findings")
}

// outputLines returns what Main printed. The lines are cached, because the output can be large.
func (p *Project) outputLines() []string {
	if p.output == nil {
		p.output = draw.SplitLines(draw.Sanitize(p.Ran.FullOutput()))
	}
	return p.output
}

func (p *Project) renderOutput(w, h int, _ *runview.Run) []string {
	switch {
	case p.Ran == nil:
		return []string{p.Status()}
	case p.Ran.FullOutput() == "":
		return []string{draw.Muted.Render("Main printed nothing.")}
	}
	return p.outputView.Visible(p.outputLines(), w, h)
}

package subject

import (
	"cmp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// reviewView is the Verdict pane of a project.
type reviewView struct{ verdictview.List }

// Render draws the pane in w by h cells.
func (v *reviewView) Render(w, h int, p *Project) []string {
	lines := []string{p.Status()}
	if p.Report != nil {
		lines = draw.Wrap(draw.Sanitize(p.Report.Conclusion()), w)
	}
	var conclusion []string
	if p.Report != nil && len(p.Report.Findings) > 0 { // the findings come first
		lines, conclusion = nil, append([]string{""}, lines...)
	}
	var from, to int
	for i, it := range p.Items() {
		start := len(lines)
		if start > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, it.lines(w, p, i == v.Cursor)...)
		if i == v.Cursor {
			from, to = start, len(lines)
		}
	}
	return v.Show(append(lines, conclusion...), from, to, w, h)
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
	first, advice, rest := it.Texts()
	body := draw.Wrap(draw.Sanitize(first), w-2)
	if it.Marked() != "" {
		body = append(body, verdictview.PositionLines(p.Source, it.At, w-2)...)
	} else if p.Source.HasOthers() && it.At != "" {
		it.Heading += " at " + draw.OneLine(it.At)
	}
	var adviceRows []string
	if advice != "" {
		adviceRows = draw.Wrap(draw.Sanitize(advice), w-2)
	}
	body = append(body, verdictview.TraceLines(it.Trace, w-2, adviceRows...)...)
	rest = draw.Sanitize(rest)
	if l := it.FindLesson(); l != nil {
		rest += "\n" + draw.Muted.Render("Lesson: "+l.Title)
	}
	if rest != "" {
		body = append(body, draw.Wrap(rest, w-2)...)
	}
	return append([]string{mark + style.Render(it.Heading)}, draw.Indent(body, "  ")...)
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
	case r.Report.Failed > 0:
		return draw.Warning.Render("• " + plural.Count(r.Report.Failed, "record") + " failed")
	case len(r.Report.Findings) > 0:
		return draw.Warning.Render("• advice, no errors found")
	case r.warnings() > 0:
		return draw.Warning.Render("• " + plural.Count(r.warnings(), "warning"))
	case r.Report.FailedReads > 0:
		return draw.Warning.Render("• " + plural.Count(r.Report.FailedReads, "read") + " failed")
	case r.Ran.Wrong != "":
		return draw.Warning.Render("• the run failed")
	case r.Report.Incomplete:
		return draw.Warning.Render("• no findings, incomplete")
	}
	return draw.Success.Render("no findings")
}

// warnings counts the warnings in the Verdict pane, or else those in the Output pane, whose run has
// another seed and ignores the comments that accept a finding.
func (r Results) warnings() int { return cmp.Or(len(r.Report.Warnings), len(r.Ran.Warnings)) }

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

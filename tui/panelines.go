package tui

import (
	"maps"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/costview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// describe returns what the subject knows about the run that is shown.
func (b *workbench) describe() subject.Description { return b.subject.Describe(b.Run) }

// paneLines draws the content of a pane.
func (b *workbench) paneLines(id pane.ID, w, h int) []string {
	if own := b.find(id).Render; own != nil {
		return own(w, h, b.Run)
	}
	stopped := b.Kind == runview.Cluster && b.conn.view.Snapshot != nil && b.conn.view.Snapshot.Stopped
	if stopped && id != pane.Source && b.sees(pane.App) {
		return nil // the App pane says so
	}
	nothing := b.nothingRecorded()
	switch id {
	case pane.Source:
		return b.sourceLines(w, h)
	case pane.Cluster:
		return b.conn.view.Render(w, h, "in "+b.ui.set.env.Tilde(b.conn.commands.Home.Dir))
	case pane.Journal:
		lines := b.Journal.Render(w, h, b.Travel, b.printed())
		if nothing != "" && !b.Journal.ShowOutput {
			return append(lines[:1:1], append([]string{""}, draw.Wrap(nothing, w)...)...)
		}
		return lines
	}
	switch {
	case b.prompt.launchProblem() != "":
		return prompt.ErrorLines(b.prompt.launchProblem(), w)
	case b.inspectors.shown(id) != nil && (nothing == "" || b.inspectors.shown(id).Place.Object != ""):
		return b.inspectors.render(b.inspectors.shown(id), id, w, h)
	case nothing != "":
		return draw.Wrap(nothing, w)
	case id == pane.Partitions:
		return b.Partitions.Render(w, h, b.Travel)
	}
	return b.PStates.Render(w, h, b.Travel)
}

// nothingRecorded says why there is no run to step through, "" when there is one.
func (b *workbench) nothingRecorded() string {
	switch {
	case b.Kind == runview.Cluster:
		return b.conn.data.Placeholder()
	case b.Kind == runview.Live:
		return b.prompt.live.placeholder()
	case b.Travel.IsEmpty():
		return b.describe().Missing
	}
	return ""
}

// printed is what the journal pane shows as output.
func (b *workbench) printed() stepper.Output {
	p := stepper.Output{Program: "the program", Text: b.Output, Placeholder: "No output.", Tail: b.Failed}
	if p.Text == "" {
		p.Text, p.Tail = b.Travel.Output(), true
	}
	if b.Repeat.Truncated() != "" {
		p.Placeholder = "No output so far. " + b.Repeat.Truncated()
	}
	switch {
	case b.Kind == runview.Live:
		p.Program = "the live run"
	case b.Kind == runview.Main:
		p.Program = "Main"
	case b.describe().HasMain:
		p.Program, p.Placeholder = "the graded run", "No output. Grading does not run Main; press x to run it."
	}
	return p
}

// showsCosts reports whether the Source pane shows the cost of each line. It does while the Cost pane is visible. In a
// window that shows one pane at a time, it does if the learner has come from the Cost pane.
func (b *workbench) showsCosts() bool {
	if len(b.layout().panes) > 1 {
		return b.sees(pane.Cost)
	}
	return b.Kind == runview.Workload || b.shown[pane.Cost] > 0 && b.shown[pane.Cost] == b.shown[pane.Source]-1
}

// lineReport returns the costs for the Source pane. A live run has those of the recorded run, if it shows the same
// code.
func (b *workbench) lineReport() *cost.Report {
	if b.Kind == runview.Live && b.Source != nil && b.recorded.Source != nil &&
		b.recorded.Source.FileAt(b.Source.Name+":1").Text == b.Source.Text {
		return b.recorded.LineReport
	}
	return b.LineReport
}

// lineCosts returns the costs to show below the lines of source. The map is not nil.
func (b *workbench) lineCosts() map[int][]string {
	costs := map[int][]string{}
	if b.showsCosts() {
		maps.Copy(costs, costview.LineCosts(b.lineReport(), b.Source))
	}
	return costs
}

// sourceLines draws the Source pane. If the program has several files, the first line names the one that is shown.
func (b *workbench) sourceLines(w, h int) (lines []string) {
	if b.ui.inClojure && b.Source != nil {
		t := b.clojure.of(b.Source.First())
		if status := t.status(w); status != nil {
			return status
		}
		return b.Text.RenderTranslation(w, h, b.Source, t.lines, b.Travel)
	}
	if b.Source.HasOthers() && h > 2 {
		lines, h = []string{draw.Truncate(draw.Muted.Render(draw.OneLine(b.Source.Name)), w)}, h-1
	}
	if at := b.subject.Annotate(b.Run, b.focus).Mark; at != "" {
		defer func(mark int) { b.Text.Mark = mark }(b.Text.Mark)
		b.Text.Mark = b.Source.LineAt(at)
	}
	return append(lines, b.Text.Render(w, h, b.Source, b.Travel)...)
}

package subject

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/costview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// Project is a program of the user's own, with the results for its latest save. Its recorded run is one of Main or of a
// finding.
type Project struct {
	Recording
	Results
	Program Program
	Source  *stepper.SourceFile // of the latest save
	// Updates delivers the results as they become known, and is closed after the last one or after Restart.
	Updates <-chan Results

	cancel     context.CancelFunc
	output     []string // see outputLines
	outputView draw.Scroll
	review     reviewView
	costView   costview.View
}

// NewProject returns a project whose saved files have not run yet.
func NewProject(program Program, files []exercises.File, env environ.Env) *Project {
	p := &Project{Recording: *NewRecording(draw.OneLine(program.File), program.File, files, program.read, env)}
	p.Program, p.Versions.Saved, p.Versions.reportsErrors = program, files, true
	p.run.Source = runview.NewSource(files[0].Name, string(files[0].Text), files)
	p.run.Text.Top = p.run.Source.BodyStart()
	return p
}

// Status implements Subject.
func (p *Project) Status() string { return p.Results.Status() }

// Keys implements Subject.
func (p *Project) Keys() scope.Set { return scope.Project }

// Panes returns the panes of an exercise, except that the first one shows the output of Main.
func (p *Project) Panes() []pane.Pane {
	output := pane.Pane{
		Name: "Output", Scroll: &p.outputView, Render: p.renderOutput,
		Copy: func() (what, text string) { return "the path", p.Program.File },
	}
	verdict := pane.Pane{
		Keys: scope.Review, Scroll: &p.review.Scroll,
		Render: func(w, h int, _ *runview.Run) []string { return p.review.Render(w, h, p) },
		Move: func(d int) {
			p.review.Step(d, len(p.Items()))
			p.run.ShowLine(p.Selected().At)
		},
		Copy: func() (what, text string) {
			it := p.Selected()
			return "the finding", strings.TrimSpace(it.At + "\n" + it.Body())
		},
	}
	report := func() (*cost.Report, *stepper.SourceFile) { return p.Cost, nil }
	return numbered(output, verdict, costPane(&p.costView, report, p.NoCost))
}

// NoCost says why there is no cost report to show, or returns "".
func (p *Project) NoCost() string {
	switch {
	case !p.Measured && !p.Done():
		return measuring()
	case p.Cost == nil || len(p.Cost.Operations) == 0:
		return "There are no costs to report. They appear when Main uses a module and returns no error."
	}
	return ""
}

// NoPane implements Subject.
func (p *Project) NoPane(pane.ID) string {
	return "This file runs in a simulation, so there is no cluster to show."
}

// Describe implements Subject.
func (p *Project) Describe(*runview.Run) Description {
	if p.Ran == nil {
		return Description{Of: "Main", Missing: p.Status()}
	}
	return Description{Of: "Main", Missing: "No run was recorded. Press 2 for the reason."}
}

// Annotate lists the findings below their lines.
func (p *Project) Annotate(shown *runview.Run, _ pane.ID) Annotations {
	notes := map[int][]string{}
	if p.Report != nil {
		for _, f := range p.Report.Findings {
			if n := shown.Source.LineAt(f.At); n > 0 {
				notes[n] = slices.Insert(notes[n], 0, f.Level+": "+f.Code)
			}
		}
	}
	return Annotations{Notes: notes}
}

// EditTarget implements Subject.
func (p *Project) EditTarget(shown *runview.Run, focus pane.ID) (file string, line int) {
	if focus != pane.Verdict {
		return p.base.EditTarget(shown, focus)
	}
	at := p.Selected().At
	s := p.Source.FileAt(at)
	return p.pathOf(s), s.LineAt(at)
}

// Update takes results from Updates. It reports whether they were the first, whose run it records.
func (p *Project) Update(r Results) (first bool) {
	first = p.Ran == nil
	if first {
		p.run.Store(*r.Ran, p.Source.FileAt(p.run.Source.Name+":1:1")) // that file is shown until an entry has a position
		p.run.Partitions.Summarize(p.run.Travel)
	}
	p.Results, p.run.LineReport = r, r.Cost
	return first
}

// Selected returns the selected item of the review, or the zero value if there are none.
func (p *Project) Selected() ReviewItem {
	if items := p.Items(); p.review.Cursor < len(items) {
		return items[p.review.Cursor]
	}
	return ReviewItem{}
}

// Failure returns the selected finding, if the Verdict pane has the focus.
func (p *Project) Failure(focus pane.ID) Failure {
	if focus != pane.Verdict {
		return nil
	}
	return p.FailureOf(p.Selected())
}

// FailureOf returns nil unless the item is a finding with a run.
func (p *Project) FailureOf(it ReviewItem) Failure {
	if it.Replay == nil {
		return nil
	}
	replay := p.Program.Replay
	return func(ctx context.Context) (*live.Failure, error) {
		runs, err := replay(ctx, it.Number, it.Finding)
		if err != nil {
			return nil, fmt.Errorf("the run could not be recorded: %w", err)
		}
		return live.Finding(runs.Got, runs.Want), nil
	}
}

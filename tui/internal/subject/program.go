package subject

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// Program is a program of the user's own, and the operations that the workbench performs on its saved files.
type Program struct {
	// File is the Go file or the directory that the user named.
	File string
	// Read returns the files of the program.
	Read   func() ([]exercises.File, error)
	Run    func(ctx context.Context) (stepper.Ran, error)
	Cost   func(ctx context.Context) *cost.Report // nil if the run fails
	Review func(ctx context.Context, progress func(check string, soFar *review.Report)) (*review.Report, error)
	// Overview returns at least one module, or an error that says why there is none.
	Overview func(ctx context.Context) ([]*overview.Module, error)
	// Replay records the runs of a finding. n is its number in the report, starting at 1.
	Replay func(ctx context.Context, n int, f review.Finding) (*FindingRuns, error)
}

// read is Read, with advice if a file is missing.
func (p *Program) read() ([]exercises.File, error) {
	files, err := p.Read()
	if e, ok := errors.AsType[*fs.PathError](err); ok && errors.Is(e, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s does not exist; restore it or save it again, and the review will resume", e.Path)
	}
	return files, err
}

// Results is what is known about one save. The fields are filled in from top to bottom.
type Results struct {
	Ran      *stepper.Ran
	Cost     *cost.Report
	Measured bool
	Check    string // the check that the review is running
	SoFar    []review.Finding
	Report   *review.Report
	Err      error
}

// Done reports whether these are the last results of their save.
func (r Results) Done() bool { return r.Report != nil || r.Err != nil }

// Restart cancels the work on the previous save, and returns the function that runs, measures and reviews the latest
// one. Its results arrive on Updates.
func (p *Project) Restart(ctx context.Context) (work func()) {
	if p.cancel != nil {
		p.cancel()
	}
	ctx, p.cancel = context.WithCancel(ctx)
	updates := make(chan Results)
	files := p.Versions.Saved
	p.Results, p.Updates, p.Versions.Ran, p.output, p.review = Results{}, updates, files, nil, reviewView{}
	p.Source = runview.NewSource(files[0].Name, string(files[0].Text), files)
	return func() {
		defer close(updates)
		p.Program.Examine(ctx, func(r Results) bool {
			select {
			case updates <- r:
			case <-ctx.Done():
			}
			return ctx.Err() == nil
		})
	}
}

// Examine passes the results so far to update after each stage, until update returns false.
func (p *Program) Examine(ctx context.Context, update func(Results) bool) {
	if _, err := p.read(); err != nil {
		update(Results{Ran: &stepper.Ran{}, Err: err})
		return
	}
	ran, err := p.Run(ctx)
	r := Results{Ran: &ran, Err: err}
	if !update(r) || err != nil {
		return
	}
	r.Measured = true
	if ran.Wrong == "" {
		r.Cost = p.Cost(ctx)
	}
	if !update(r) {
		return
	}
	r.Report, r.Err = p.Review(ctx, func(check string, soFar *review.Report) {
		r.Check, r.SoFar = check, soFar.Findings
		update(r)
	})
	update(r)
}

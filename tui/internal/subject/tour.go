package subject

import (
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tour"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// Tour is the five-minute tour. Its recorded run is that of the current step.
type Tour struct {
	base
	Index int
	Runs  [tour.Replicated + 1][]*journal.Entry // nil until recorded
	Own   []*journal.Entry                      // the run with the learner's name; nil until recorded

	colors *valueview.KeyColors // of the run that was shown last
}

// NewTour returns the tour at its first step, which needs no run.
func NewTour() *Tour {
	t := &Tour{base: newBase("Tour", Prompt{})}
	t.GoTo(0)
	return t
}

// Keys implements Subject.
func (t *Tour) Keys() scope.Set {
	if t.Step().AsksName {
		return scope.TourName
	}
	return scope.Tour
}

// Panes implements Subject.
func (t *Tour) Panes() []pane.Pane { return []pane.Pane{{ID: pane.Source}, {ID: pane.Partitions}} }

// Step returns the current step.
func (t *Tour) Step() tour.Step { return tour.Steps[t.Index] }

// GoTo selects a step. If the step's run has been recorded, it becomes the recorded run, at the step's start.
func (t *Tour) GoTo(index int) {
	t.Index, t.run = index, runview.New("")
	s, r := t.Step(), t.run
	r.Source, r.Text.Notes = stepper.NewSourceFile(tour.FileName, s.Version.Source()), s.Notes
	r.Partitions.HideReplicas = true
	entries := t.Runs[s.Version]
	if s.OwnRun {
		entries = t.Own
	}
	if entries == nil || s.From == nil {
		return
	}
	r.Travel = stepper.NewTravel(entries)
	r.Travel.Live = s.AsksName || s.OwnRun
	r.Travel.Keys.Inherit(t.colors)
	if !s.OwnRun { // it lacks the keys of the other runs
		t.colors = r.Travel.Keys
	}
	r.GoTo(s.From(entries))
}

package runview

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// LiveTravel returns the journal of a live run, positioned at its end.
func LiveTravel(s live.State) *stepper.Travel {
	t := stepper.NewTravelFrom(s.Before, s.Entries)
	t.Live, t.MarkFrom, t.Truncated = true, s.From, s.Note
	t.Keys.UseNames(s.Names)
	if !s.HasTasks && s.From == 0 { // the initial data of a TestPState is not a change
		t.MarkFrom = t.Limit
	}
	return t
}

// LiveFiles returns the files of a live run, and the typed input that its journal refers to, if any.
func LiveFiles(s live.State) []exercises.File {
	if len(s.Files) > 0 && (s.Source.Name == "" || slices.ContainsFunc(s.Files, s.Source.Equal)) {
		return s.Files
	}
	return append(slices.Clip(s.Files), s.Source)
}

package tui

import (
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// ConsoleOptions configures the prompt. With the zero value, there is no prompt.
type ConsoleOptions struct {
	// Read returns the files of the program that a file or directory belongs to.
	Read func(file string) ([]exercises.File, error)
	// Cluster returns the address that OpenCluster uses by default in that program, or "".
	Cluster func(file string) string
	// Help returns Markdown about a term or a name, or "" if there is none.
	Help func(word string) string

	start func(context.Context, live.Options) (prompt.Console, error) // replaces live.Open in tests
}

// A liveSource is the code of a live run: the program of a file, a sample, or both.
type liveSource struct {
	file   string
	sample *lessons.Sample
}

// sourceOf returns the code of the prompt for a file. e is its exercise, or nil.
func sourceOf(file string, e *exercises.Exercise) liveSource {
	if e == nil {
		return liveSource{file: file}
	}
	return liveSource{file, e.Prompt}
}

// open starts a live run.
func (c ConsoleOptions) open(ctx context.Context, s liveSource, emit func(live.Output)) (_ prompt.Console, err error) {
	o := live.Options{Sample: s.sample, Simulated: true, Interactive: true, Emit: emit}
	if s.file != "" {
		o.Read, o.Cluster = func() ([]exercises.File, error) { return c.Read(s.file) }, c.Cluster(s.file)
		if o.Files, err = o.Read(); err != nil {
			return nil, err
		}
	}
	if c.start != nil {
		return c.start(ctx, o)
	}
	return live.Open(ctx, o)
}

// liveTravel returns the journal of a live run, positioned at its end.
func liveTravel(s live.State) *stepper.Travel {
	t := stepper.NewTravelFrom(s.Before, s.Entries)
	t.Live, t.MarkFrom, t.Truncated = true, s.From, s.Note
	if !s.HasTasks && s.From == 0 { // the initial data of a TestPState is not a change
		t.MarkFrom = t.Limit
	}
	return t
}

// liveFiles returns the files of a live run, and the typed input that its journal refers to, if any.
func liveFiles(s live.State) []exercises.File {
	if len(s.Files) > 0 && (s.Source.Name == "" || slices.ContainsFunc(s.Files, s.Source.Equal)) {
		return s.Files
	}
	return append(slices.Clip(s.Files), s.Source)
}

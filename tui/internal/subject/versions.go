package subject

import (
	"context"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// Versions holds two versions of a run's source files: the version that ran, and the version saved most recently.
type Versions struct {
	Ran, Saved []exercises.File
	read       func() ([]exercises.File, error) // reads the current files; nil if they are not watched
	// reportsErrors makes a lasting read error count as a new version, whose only file has the error as a comment.
	reportsErrors bool
}

// filePollInterval is the interval at which the source files of a recorded run are checked for changes.
const filePollInterval = 150 * time.Millisecond

// toleratedReadErrors is the number of consecutive polls that may fail. A file can be missing briefly while an editor
// saves it.
const toleratedReadErrors = 2

// Await returns the source files as soon as they differ from previous, or nil when ctx ends or if they
// are not watched.
func (v Versions) Await(ctx context.Context, previous []exercises.File) []exercises.File {
	if v.read == nil {
		return nil
	}
	failures := 0
	for {
		select {
		case <-time.After(filePollInterval):
		case <-ctx.Done():
			return nil
		}
		now, err := v.read()
		if err == nil {
			failures = 0
		} else if failures++; v.reportsErrors && failures > toleratedReadErrors {
			now = []exercises.File{{Name: previous[0].Name, Text: []byte("// " + err.Error())}}
		} else {
			continue
		}
		if !slices.EqualFunc(now, previous, exercises.File.Equal) {
			return now
		}
	}
}

// Stale reports whether the saved source files differ from the version that was run.
func (v Versions) Stale() bool {
	return v.Saved != nil && !slices.EqualFunc(v.Saved, v.Ran, exercises.File.Equal)
}

// Changed returns the name of the first file that was saved since the run, or else fallback.
func (v Versions) Changed(fallback string) string {
	for _, f := range v.Saved {
		if !slices.ContainsFunc(v.Ran, f.Equal) {
			return f.Name
		}
	}
	return fallback
}

package tui

import (
	"context"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// This file watches the source files of a recorded run. When a file changes, the old run stays on the screen, and a
// notice tells the user how to rerun the program.

// versions holds two versions of a run's source files: the version that ran, and the version saved most recently.
type versions struct {
	ran, saved []exercises.File
	read       func() ([]exercises.File, error) // reads the current files; nil if they are not watched
	// reportsErrors makes a lasting read error count as a new version, whose only file has the error as a comment.
	reportsErrors bool
}

// filePollInterval is the interval at which the source files of a recorded run are checked for changes.
const filePollInterval = 150 * time.Millisecond

// toleratedReadErrors is the number of consecutive polls that may fail. A file can be missing briefly while an editor
// saves it.
const toleratedReadErrors = 2

// resavedMsg reports that the files of the recorded run have changed.
type resavedMsg []exercises.File

// next returns a command that polls the source files until they differ from the previous version.
func (v versions) next(j *jobs, previous []exercises.File) tea.Cmd {
	if v.read == nil {
		return nil
	}
	return j.do(func(ctx context.Context) tea.Msg {
		if now := v.await(ctx, previous); now != nil {
			return resavedMsg(now)
		}
		return nil
	})
}

// await returns the source files as soon as they differ from previous, or nil when ctx ends.
func (v versions) await(ctx context.Context, previous []exercises.File) []exercises.File {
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

// stale reports whether the saved source files differ from the version that was run.
func (v versions) stale() bool {
	return v.saved != nil && !slices.EqualFunc(v.saved, v.ran, exercises.File.Equal)
}

// changed returns the name of the first file that was saved since the run, or else fallback.
func (v versions) changed(fallback string) string {
	for _, f := range v.saved {
		if !slices.ContainsFunc(v.ran, f.Equal) {
			return f.Name
		}
	}
	return fallback
}

// resaved() stores source files that the user has saved since the last run. It shows a notice if they differ from the
// code that ran.
func (m *model) resaved(files resavedMsg) tea.Cmd {
	b := m.bench
	b.versions.saved = files
	m.reloadLive()
	if b.project != nil {
		return tea.Batch(m.examine(), b.versions.next(m.jobs, files))
	}
	switch notice := b.versions.changed(b.recorded.Source.First().Name) + " has " + m.staleSays() + "."; {
	// Skip the notice while the user is working in the REPL. Afterwards, the run's title will show that the file has
	// changed.
	case m.atPrompt():
	case b.versions.stale():
		m.notice = notice
	case strings.HasSuffix(m.notice, m.staleSays()+"."):
		m.notice = ""
	}
	return b.versions.next(m.jobs, files)
}

// staleSays returns the warning that a file has changed since the run. The warning also says which keys to press to
// rerun the file.
func (m *model) staleSays() string {
	how := "press x to rerun"
	if m.predicting() {
		how = "press esc, then x to rerun"
	}
	return "changed since this run · " + how
}

// anewReason returns a message that explains why runAnew cannot rerun the program, or "" if it can.
func (m *model) anewReason() string {
	if m.bench.recorded.Again == nil {
		return "This program cannot be rerun from here."
	}
	return ""
}

// runAnew runs the current version of the file.
func (m *model) runAnew() tea.Cmd {
	again := m.bench.recorded.Again
	cmd := m.startRun(func(ctx context.Context, _ string) (Ran, error) { return again(ctx, nil) }, nil)
	m.bench.anew = true
	return cmd
}

// showAnew shows the result of a rerun. If the rerun has no journal, the previous run stays on the screen.
func (m *model) showAnew(ran Ran) {
	b := m.bench
	errText := draw.FirstLine(ran.Wrong)
	if len(ran.Journal) == 0 {
		m.notice = "The new run has nothing to step through: the program launched no module and printed nothing."
		if errText != "" {
			m.notice = "Rerun failed (old run shown): " + errText
		}
		return
	}
	b.record(stepper.NewTravel(ran.Journal), rerunSource(b.Source, ran), "")
	b.Again, b.versions.ran = ran.Again, ran.Files
	b.SetRepeat(ran.Repeat)
	b.GoTo(0)
	b.Text.Top = b.Source.BodyStart()
	m.notice = b.Source.First().Name + " was rerun. Press → to step through it."
	if errText != "" {
		m.notice = b.Source.First().Name + " was rerun and ended with an error: " + errText
	}
}

package tui

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// A recorded run stays on the screen when its file is saved with another text. That is told, with the key that runs it.

// versions are the files of a recorded run, with those beside them that ran, too.
type versions struct {
	ran, saved []exercises.File
	read       func() ([]exercises.File, error) // as they are saved now; nil when nobody looks
}

// lookAtFiles is how often those of a run are looked at.
const lookAtFiles = 500 * time.Millisecond

// resavedMsg: the files of the recorded run are others than before.
type resavedMsg []exercises.File

// next waits until the files are others than known.
func (v versions) next(j *jobs, known []exercises.File) tea.Cmd {
	if v.read == nil {
		return nil
	}
	return j.do(func(ctx context.Context) tea.Msg {
		for {
			select {
			case <-time.After(lookAtFiles):
			case <-ctx.Done():
				return nil
			}
			// While an editor saves a file, it may be gone.
			if now, err := v.read(); err == nil && !slices.EqualFunc(now, known, exercises.File.Equal) {
				return resavedMsg(now)
			}
		}
	})
}

// stale reports whether something else is saved than what ran.
func (v versions) stale() bool {
	return v.saved != nil && !slices.EqualFunc(v.saved, v.ran, exercises.File.Equal)
}

// root is the bench that the prompt belongs to, whose last call may be gone through.
func (b *bench) root() *bench {
	for b.from != nil {
		b = b.from
	}
	return b
}

// resaved tells of a save.
func (m *model) resaved(files resavedMsg) tea.Cmd {
	b := m.bench.root()
	b.versions.saved = files
	switch say := b.source.Name + " has " + m.staleSays() + "."; {
	case b != m.bench || m.prompts: // the title says it, when that is seen again
	case b.versions.stale():
		m.notice = say
	case m.notice == say:
		m.notice = ""
	}
	return b.versions.next(m.jobs, files)
}

// staleSays says, behind the name of the file, that it is another one than what ran, and how that is run.
func (m *model) staleSays() string {
	how := "press x to rerun"
	if m.predicting() {
		how = "press esc, then x to rerun"
	}
	return "changed since this run · " + how
}

// anewReason says why the file cannot be run once more.
func (m *model) anewReason() string {
	if m.bench.again == nil {
		return "This program cannot be rerun from here."
	}
	return ""
}

// runAnew runs the file as it is saved now.
func (m *model) runAnew() tea.Cmd {
	again := m.bench.again
	cmd := m.startRun(func(ctx context.Context, _ string) (Ran, error) { return again(ctx, nil) }, nil)
	m.bench.anew = true
	return cmd
}

// showAnew shows the run of the file as it is now. One that could not begin leaves what was there.
func (m *model) showAnew(ran Ran) {
	b := m.bench
	wrong := draw.FirstLine(ran.Wrong)
	if len(ran.Journal) == 0 {
		m.notice = "The new run has nothing to step through: the program launched no module and printed nothing."
		if wrong != "" {
			m.notice = "Rerun failed (old run shown): " + wrong
		}
		return
	}
	b.record(stepper.NewTravel(ran.Journal), stepper.NewSourceFile(b.source.Name, ran.Text), "")
	b.again, b.versions.ran = ran.Again, ran.Files
	b.repeats(ran.Repeat)
	b.goTo(0)
	b.text.Top = b.source.BodyStart()
	m.notice = b.source.Name + " was rerun. Press → to step through it."
	if wrong != "" {
		m.notice = b.source.Name + " was rerun and ended with an error: " + wrong
	}
}

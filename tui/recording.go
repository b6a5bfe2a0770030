package tui

import (
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// recordingScreen is the stepper on a recorded run. When its file changes, the old run stays on the screen, and a
// notice tells the user how to rerun the program.
type recordingScreen struct {
	*workbench
	recording *subject.Recording
}

func newRecordingScreen(u *window, r *subject.Recording) *recordingScreen {
	return &recordingScreen{newWorkbench(u, r, recordingTiling), r}
}

func (s *recordingScreen) start() tea.Cmd { return s.watchFiles(&s.recording.Versions, s.resaved) }

func (s *recordingScreen) keys() keymap {
	return append(s.workbench.keys(), under("Panes", &action{
		id: "anew", keys: []string{"x"}, in: scope.File, short: "rerun", rank: 13,
		long: "rerun the saved file and step through the new run", why: s.anewReason, do: s.runAnew,
	})...)
}

func (s *recordingScreen) render() picture {
	if s.recording.Versions.Stale() {
		return s.renderWith(s.head("", "", draw.Warning.Render(s.staleSays())))
	}
	return s.workbench.render()
}

func (s *recordingScreen) likely() string {
	if s.recording.Versions.Stale() && s.job == nil && s.quiz.prediction == nil {
		return "anew"
	}
	return s.workbench.likely()
}

// resaved shows a notice if the saved files differ from the code that ran.
func (s *recordingScreen) resaved() tea.Cmd {
	switch v := s.recording.Versions; {
	case s.prompt.isFocused(): // the header shows that the file has changed
	case v.Stale():
		s.ui.notice = v.Changed(s.recorded.Source.First().Name) + " has " + s.staleSays() + "."
	case strings.HasSuffix(s.ui.notice, s.staleSays()+"."):
		s.ui.notice = ""
	}
	return nil
}

// staleSays returns the warning that a file has changed since the run. The warning also says which keys to press to
// rerun the file.
func (s *recordingScreen) staleSays() string {
	how := "press x to rerun"
	if s.quiz.prediction != nil {
		how = "press esc, then x to rerun"
	}
	return "changed since this run · " + how
}

// anewReason returns a message that explains why runAnew cannot rerun the program, or "" if it can.
func (s *recordingScreen) anewReason() string {
	if s.recorded.Again == nil {
		return "This program cannot be rerun from here."
	}
	return ""
}

// runAnew runs the current version of the file.
func (s *recordingScreen) runAnew() tea.Cmd {
	again := s.recorded.Again
	return s.runProgram(func(ctx context.Context, _ string) (Ran, error) { return again(ctx, nil) }, s.showAnew)
}

// showAnew shows the result of a rerun. If the rerun has no journal, the previous run stays on the screen.
func (s *recordingScreen) showAnew(ran Ran, _ bool) {
	errText := draw.FirstLine(ran.Wrong)
	if len(ran.Journal) == 0 {
		s.ui.notice = "The new run has nothing to step through: the program launched no module and printed nothing."
		if errText != "" {
			s.ui.notice = "Rerun failed (old run shown): " + errText
		}
		return
	}
	s.storeMain(ran)
	s.Output, s.Failed = "", false // the Journal pane shows the output up to the position
	s.GoTo(0)
	s.Text.Top = s.Source.BodyStart()
	s.ui.notice = s.Source.First().Name + " was rerun. Press → to step through it."
	if errText != "" {
		s.ui.notice = s.Source.First().Name + " was rerun and ended with an error: " + errText
	}
}

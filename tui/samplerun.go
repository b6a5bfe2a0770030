package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// runsSelected reports whether the panes show the selected sample.
func (s *lessonScreen) runsSelected() bool {
	if s.bench == nil {
		return false
	}
	running := s.bench.prompt.live.Sample
	return running != nil && running.Name == s.lesson.Samples[s.samples.Selected].Name
}

// runSample starts the selected sample from scratch. In a lesson without samples, it starts an empty run.
func (s *lessonScreen) runSample() tea.Cmd {
	s.closeSample()
	text := pane.Pane{Scroll: &s.Scroll, Render: func(w, h int, _ *runview.Run) []string { return s.Render(w, h) }}
	b := newWorkbench(s.ui, subject.NewSample(s.samples.Samples, text), sampleTiling)
	cmd := b.prompt.start()
	b.pinned, b.Run, b.back = true, b.prompt.live.run, func() { b.turnTo(pane.Task) }
	s.bench = b
	s.ui.bindKeys()
	s.arrangeSample()
	s.revealSample()
	return cmd
}

// rerunSample runs a changed sample. If it is running already, it keeps the inputs and marks the changed results.
func (s *lessonScreen) rerunSample() tea.Cmd {
	if !s.runsSelected() || s.bench.prompt.live.pane.Exited() || s.bench.prompt.live.state.Steps == nil {
		return s.runSample()
	}
	s.bench.prompt.live.pane.SetSample(s.samples.Sample(s.samples.Selected))
	return nil
}

// closeSample returns to the lesson's text, and reports whether a sample was running.
func (s *lessonScreen) closeSample() bool {
	if s.bench == nil {
		return false
	}
	s.bench.close()
	s.bench = nil
	s.ui.bindKeys()
	s.setAlone(false)
	return true
}

// openPrompt focuses the prompt of the running sample, and starts the selected one if necessary.
func (s *lessonScreen) openPrompt() (cmd tea.Cmd) {
	if s.bench == nil || s.bench.prompt.live.pane.Exited() {
		cmd = s.runSample()
	}
	s.bench.prompt.focus()
	return cmd
}

func (s *lessonScreen) focusDigit(key string, id pane.ID) tea.Cmd {
	if s.bench == nil {
		s.ui.notice = "The panes show a running sample. Press x to run one, or 8 for the prompt."
		return nil
	}
	return s.bench.focusDigit(key, id)
}

// arrangeSample divides the window among the lesson, the run and the prompt.
func (s *lessonScreen) arrangeSample() {
	const (
		otherRows     = 3  // the header, the strip and the footer
		boxRows       = 12 // the tabs, and two rows of boxes
		dataRows      = 7  // the tabs, and a small PState
		minPromptRows = 4
		minSampleRows = 3
	)
	b, v := s.bench, &s.lessonView
	if b == nil {
		return
	}
	b.prompt.arrange()
	if b.focus == pane.Task {
		b.zoom = false
	}
	narrow := s.ui.w < columnsWidth || s.ui.h < columnsHeight
	v.setAlone(narrow && b.prompt.live.Sample != nil)
	if !narrow || b.promptRows == 0 {
		return
	}
	b.promptRows = b.prompt.height(minPromptRows)
	room, wanted := s.ui.h-otherRows-b.promptRows, len(v.lines(s.ui.w-2))
	switch best := b.prompt.live.bestPane(); {
	case v.samples.editing:
		b.promptRows, b.pinnedRows = minPromptRows, wanted
	case b.prompt.live.state.Stale && !b.stepping(): // the error refers to the code
		b.pinnedRows = min(wanted, room)
	case best == pane.Partitions:
		b.pinnedRows = min(wanted, max(minSampleRows, room-boxRows))
	case best == pane.PStates || b.stepping():
		b.pinnedRows = min(wanted, max(minSampleRows, min(room/2, room-dataRows)))
	default: // the run has only output, so the prompt gets the space that the sample leaves
		b.pinnedRows = min(wanted, room)
		b.promptRows += room - b.pinnedRows
	}
}

// revealSample scrolls to the selected sample, unless all of it is visible.
func (s *lessonScreen) revealSample() {
	r, v := s.body(), &s.lessonView
	if _, places := v.compose(r.w, !v.notesOpen); len(places) > 0 {
		if at := places[v.samples.Selected]; at.from < v.Top || at.to+len(v.afterSample(r.w)) > v.Top+r.h {
			v.Top, v.paged = at.from, !v.alone
		}
	}
}

// runningLine returns the line of the selected sample that the panes show, counting from 1, or 0.
func (s *lessonScreen) runningLine() int {
	if !s.runsSelected() || s.bench.prompt.live.state.Stale {
		return 0
	}
	e := s.bench.Travel.Current()
	if e == nil || !strings.HasPrefix(e.At, live.SampleFile+":") {
		return 0
	}
	at, _ := stepper.ParseLocation(e.At)
	return at.Line - strings.Count(s.bench.prompt.live.Sample.Before, "\n")
}

// sideways handles an arrow key: it steps through a running sample, or else scrolls by d cells.
func (s *lessonScreen) sideways(key string, d int) tea.Cmd {
	if s.bench != nil {
		return s.ui.do(s.ui.keys.find(key, scope.Stepper))
	}
	s.Left = max(0, min(s.Left+d, s.widest(s.body().w)))
	return nil
}

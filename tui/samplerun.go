package tui

import (
	"cmp"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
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
	return running != nil && running.Name == s.samples.All[s.samples.Selected].Name
}

// runSample starts the selected sample from scratch. In a lesson without samples, it starts an empty run.
func (s *lessonScreen) runSample() tea.Cmd {
	s.closeSample()
	text := pane.Pane{Scroll: &s.Scroll, Render: func(w, h int, _ *runview.Run) []string { return s.Render(w, h) }}
	b := newWorkbench(s.ui, subject.NewSample(s.samples.Samples, text), sampleTiling)
	cmd := b.prompt.start()
	b.pinned, b.Run, b.back = true, b.prompt.live.run, func() { b.turnTo(pane.Task) }
	b.prompt.live.restAt = s.changedSelect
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
		if len(s.samples.All) > 0 && s.sampleReason() != "" {
			s.ui.notice = s.sampleReason()
			return nil
		}
		cmd = s.runSample()
	}
	s.bench.prompt.focus()
	return cmd
}

func (s *lessonScreen) focusDigit(key string, id pane.ID) tea.Cmd {
	if s.bench == nil {
		s.ui.notice = "The panes show a running sample. Press x to run one, or 8 for the prompt."
		if len(s.samples.All) > 0 {
			s.ui.notice = cmp.Or(s.reading.SampleReason(s.samples.Selected), s.ui.notice)
		}
		return nil
	}
	return s.bench.focusDigit(key, id)
}

// arrangeSample divides the window among the lesson, the run and the prompt. In a narrow window, the instruction of an
// experiment and the latest output get their rows first, and then the code and the pane of the run.
func (s *lessonScreen) arrangeSample() {
	const (
		otherRows     = 3 // the header, the strip and the footer
		runRows       = 9 // the tabs, and a lane for each of a few tasks
		minPromptRows = 3
		minSampleRows = 4 // with its label
	)
	b, editing := s.bench, s.samples.editing
	narrow := s.ui.w < columnsWidth || s.ui.h < columnsHeight
	if b != nil {
		b.zoom = b.zoom && b.focus != pane.Task
		b.prompt.arrange()
	}
	s.steps = nil
	if len(s.samples.All) == 0 || !editing && !s.runsSelected() {
		s.setAlone(false)
		return
	}
	steps, shown := s.samples.All[s.samples.Selected].PromptSteps, s.reading.Parts[:s.reading.Shown]
	if b != nil && b.prompt.isFocused() && steps != nil && slices.Contains(shown, steps.Paragraph) {
		s.steps = steps
	}
	sample, experiment := s.sampleRows(s.body().w)
	s.setAlone(narrow && b != nil || s.steps != nil || sample+experiment > s.body().h)
	if !narrow || b == nil || b.promptRows == 0 {
		return
	}
	rows, least := s.ui.h-otherRows, min(sample, minSampleRows)+experiment
	best := b.prompt.live.bestPane()
	showsRun := best == pane.Partitions || best == pane.PStates || b.stepping()
	if editing || b.prompt.live.state.Stale && !b.stepping() { // an error refers to the code
		showsRun = false
	}
	b.promptRows = min(b.prompt.height(minPromptRows), max(minPromptRows, rows-least))
	if editing {
		b.promptRows = minPromptRows
	}
	room := rows - b.promptRows
	if showsRun {
		b.pinnedRows = min(sample+experiment, max(least, room-runRows))
		return
	}
	b.pinnedRows = min(sample+experiment, room)
	b.promptRows += room - b.pinnedRows
}

// revealSample scrolls to the selected sample, unless all of it is visible.
func (s *lessonScreen) revealSample() {
	r, v := s.body(), &s.lessonView
	v.samples.chosen = true
	if places := v.visible(r.w).samples; len(places) > 0 && !v.alone {
		_, experiment := v.sampleRows(r.w)
		if at := places[v.samples.Selected]; at.from < v.Top || at.to+experiment > v.Top+r.h {
			v.Top, v.paged = at.from, true
		}
	}
}

// runningLine returns the line of the selected sample that the panes show, counting from 1. It is 0 unless the learner
// steps through the run, so that a playback does not scroll the line to change away.
func (s *lessonScreen) runningLine() int {
	if !s.runsSelected() || s.bench.prompt.live.state.Stale || s.bench.Playing != 0 || s.bench.Travel.AtEnd() {
		return 0
	}
	return s.sampleLine(s.bench.Travel.Current())
}

// sampleLine returns the line of the running sample at which an entry was recorded, counting from 1. The result is
// outside the sample's lines if the entry is nil or comes from other code.
func (s *lessonScreen) sampleLine(e *journal.Entry) int {
	if e == nil || !strings.HasPrefix(e.At, live.SampleFile+":") {
		return 0
	}
	at, _ := stepper.ParseLocation(e.At)
	return at.Line - strings.Count(s.bench.prompt.live.Sample.Before, "\n")
}

// changedSelect returns the position after the select that the learner has changed, if the run ends with several. The
// panes would otherwise show the path of the last one. It returns 0 if there is no such select.
func (s *lessonScreen) changedSelect(t *stepper.Travel) (position int) {
	if !s.runsSelected() || s.bench.prompt.isFocused() {
		return 0
	}
	changed, nearest := s.samples.changedLine(), 0
	for i := t.Limit - 1; i >= 0 && (t.All[i].Kind == journal.Select || t.All[i].Kind == journal.Print); i-- {
		// A select that covers several lines is recorded at its first.
		if line := s.sampleLine(t.All[i]); t.All[i].Kind == journal.Select && line > nearest && line <= changed {
			position, nearest = i+1, line
		}
	}
	return position
}

// sideways handles an arrow key: it steps through a running sample, or else scrolls by d cells.
func (s *lessonScreen) sideways(key string, d int) tea.Cmd {
	if s.bench != nil {
		return s.ui.do(s.ui.keys.find(key, scope.Stepper))
	}
	s.Left = max(0, min(s.Left+d, s.widest(s.body().w)))
	return nil
}

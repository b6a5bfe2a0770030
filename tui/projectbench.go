package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// projectScreen is the workbench of a program of the user's own.
type projectScreen struct {
	*workbench
	project  *subject.Project
	overview overviewView
}

func newProjectScreen(u *window, p *subject.Project) *projectScreen {
	s := &projectScreen{workbench: newWorkbench(u, p, projectTiling), project: p}
	s.turnTo(pane.Verdict)
	return s
}

func (s *projectScreen) start() tea.Cmd {
	return tea.Batch(s.examine(), s.watchFiles(&s.project.Versions, s.examine))
}

func (s *projectScreen) keys() keymap {
	return append(under("Your own file", append(s.editKeys(func() {}), s.projectKeys()...)...), s.workbench.keys()...)
}

func (s *projectScreen) arrange(msg tea.Msg) tea.Cmd {
	return tea.Batch(s.workbench.arrange(msg), s.followOverview())
}

func (s *projectScreen) likely() string {
	if !s.stepping() {
		return "finding.open"
	}
	return s.workbench.likely()
}

// examine runs and reviews the saved files. The panes keep the previous run until the new one has ended.
func (s *projectScreen) examine() tea.Cmd {
	s.stopJob()
	s.ui.notice = ""
	work := s.project.Restart(s.ctx)
	return tea.Batch(s.ui.background(func(context.Context) applyMsg { work(); return nil }),
		s.nextResults(s.project.Updates))
}

// nextResults shows the results for one save, which the channel identifies.
func (s *projectScreen) nextResults(from <-chan subject.Results) tea.Cmd {
	return s.ui.background(func(ctx context.Context) applyMsg {
		select {
		case r, ok := <-from:
			return func() tea.Cmd {
				if !ok || from != s.project.Updates {
					return nil
				}
				s.showResults(r)
				return s.nextResults(from)
			}
		case <-ctx.Done():
			return nil
		}
	})
}

func (s *projectScreen) showResults(r subject.Results) {
	if first := s.project.Update(r); !first {
		return
	}
	if o := s.ui.over; o != nil && o.kind&(scope.Faults|scope.Futures) != 0 { // they refer to the previous run
		s.ui.over = nil
	}
	s.stopJob()
	if s.Run == s.recorded {
		s.showRecorded()
	}
}

func (s *projectScreen) projectKeys() []*action {
	return []*action{
		{
			id: "finding.open", keys: []string{"enter"}, in: scope.Review, short: "open", rank: 1,
			long: "in the Verdict pane: open a finding's run beside the correct run",
			why: func() string {
				if it := s.project.Selected(); it.Replay == nil && it.At == "" {
					return "There is no run or line to open here. Press e to edit the file."
				}
				return ""
			},
			do: s.openFinding,
		},
		{
			id: "finding.lesson", keys: []string{"l"}, in: scope.Project, short: "lesson", rank: 6,
			long: "read the lesson that explains the selected finding",
			why: func() string {
				if s.project.Selected().FindLesson() == nil {
					return "Select a finding in the Verdict pane first."
				}
				return ""
			},
			do: func() tea.Cmd {
				l := s.project.Selected().FindLesson()
				md := s.ui.markdown()
				s.ui.lay(&overlay{kind: scope.Notes, title: "Lesson " + l.ID, text: func(w int) []string {
					return md.Render(l.Text, w)
				}})
				return nil
			},
		},
		{
			id: "project.check", keys: []string{"c", "x"}, in: scope.Project, short: "rerun", rank: 7,
			long: "run and review the file again", do: s.examine,
		},
		s.overviewAction(),
	}
}

func (s *projectScreen) openFinding() tea.Cmd {
	it := s.project.Selected()
	if it.Replay == nil {
		s.markLine(it.At)
		return nil
	}
	s.ui.notice = draw.BusyGlyph + " Recording the run of this finding. Press esc to stop."
	return s.startJob(func(ctx context.Context) applyMsg {
		runs, err := s.project.Program.Replay(ctx, it.Number, it.Finding)
		if err != nil {
			return s.ui.notify("The run could not be recorded: " + draw.OneLine(err.Error()))
		}
		return func() tea.Cmd { s.showFinding(runs); return nil }
	})
}

package tui

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// projectPanes have the same numbers as in an exercise. The first one shows the output of Main instead of a task.
var projectPanes = slices.Concat([]paneID{taskPane, verdictPane}, stepPanes, []paneID{costPane})

func newProjectBench(p *project, files []exercises.File) *bench {
	b := newBench(draw.OneLine(p.File), projectPanes)
	b.project, b.reviews, b.file = p, true, p.File
	b.versions = versions{ran: files, saved: files, read: p.read, reportsErrors: true}
	b.Source = newSource(files[0].Name, string(files[0].Text), files)
	b.Text.Top = b.Source.BodyStart()
	b.turnTo(verdictPane)
	return b
}

type (
	// resultsMsg carries an update of a project. The channel identifies the save.
	resultsMsg struct {
		results
		from <-chan results
	}
	// findingMsg carries the runs of a finding. seq is the value of bench.main.
	findingMsg struct {
		seq  int
		runs *FindingRuns
		err  error
	}
)

// examine runs and reviews the saved files. The panes keep the previous run until the new one has ended.
func (m *model) examine() tea.Cmd {
	b := m.bench
	b.stopMain()
	b.versions.ran, b.review, m.notice = b.versions.saved, reviewView{}, ""
	work := b.project.restart(m.jobs.ctx, b.versions.saved)
	return tea.Batch(m.jobs.do(func(context.Context) tea.Msg { work(); return nil }), m.nextResults(b.project.updates))
}

func (m *model) nextResults(from <-chan results) tea.Cmd {
	return m.jobs.do(func(ctx context.Context) tea.Msg {
		select {
		case r, ok := <-from:
			if ok {
				return resultsMsg{r, from}
			}
		case <-ctx.Done():
		}
		return nil
	})
}

func (m *model) showResults(msg resultsMsg) tea.Cmd {
	b := m.bench
	p := b.project
	if msg.from != p.updates {
		return nil
	}
	defer b.keepLive()()
	if ran := msg.ran; p.ran == nil {
		if m.over != nil && m.over.kind&(onFaults|onFutures) != 0 { // they refer to the previous run
			m.over = nil
		}
		b.stopMain()
		shown := p.source.FileAt(b.Source.Name + ":1:1") // until an entry has a position
		b.record(stepper.NewTravel(ran.Journal), shown, ran.FullOutput())
		b.Again, b.Failed = ran.Again, ran.Wrong != ""
		b.SetRepeat(ran.Repeat)
		b.Partitions.Summarize(b.Travel)
	}
	p.results, b.LineReport = msg.results, msg.cost
	return m.nextResults(msg.from)
}

func projectKeys() []*action {
	return []*action{
		{
			id: "finding.open", keys: []string{"enter"}, in: onReview, short: "open", rank: 1,
			long: "in the Verdict pane: open a finding's run beside the correct run",
			why: func(m *model) string {
				if it := m.bench.selectedItem(); it.Replay == nil && it.At == "" {
					return "There is no run or line to open here. Press e to edit the file."
				}
				return ""
			},
			do: (*model).openFinding,
		},
		{
			id: "finding.lesson", keys: []string{"l"}, in: onProject, short: "lesson", rank: 6,
			long: "read the lesson that explains the selected finding",
			why: func(m *model) string {
				if m.bench.selectedItem().lesson() == nil {
					return "Select a finding in the Verdict pane first."
				}
				return ""
			},
			do: func(m *model) tea.Cmd {
				l := m.bench.selectedItem().lesson()
				m.lay(&overlay{kind: onNotes, title: "Lesson " + l.ID, text: func(w int) []string {
					return m.lesson.md.Render(l.Text, w)
				}})
				return nil
			},
		},
		{
			id: "project.check", keys: []string{"c", "x"}, in: onProject, short: "rerun", rank: 7,
			long: "run and review the file again", do: (*model).examine,
		},
		overviewAction(),
	}
}

func (it reviewItem) lesson() *lessons.Lesson { return lessons.Find(lessons.All(), it.Lesson) }

// selectedItem returns the zero value if the review has no items.
func (b *bench) selectedItem() reviewItem {
	if items := b.project.items(); b.review.cursor < len(items) {
		return items[b.review.cursor]
	}
	return reviewItem{}
}

// editTarget returns the file and the line at which the editor opens.
func (m *model) editTarget() (file string, line int) {
	b := m.bench
	if b.project == nil {
		return b.editTarget(m.try())
	}
	if b.focus == verdictPane {
		at := b.selectedItem().At
		s := b.project.source.FileAt(at)
		return b.pathOf(s), s.LineAt(at)
	}
	return b.pathOf(b.Source), b.line(nil)
}

func (m *model) openFinding() tea.Cmd {
	b, it := m.bench, m.bench.selectedItem()
	if it.Replay == nil {
		b.markLine(it.At)
		return nil
	}
	b.stopMain()
	ctx, cancel := context.WithCancel(m.jobs.ctx)
	m.runs++
	b.main, b.cancelMain = m.runs, cancel
	m.notice = draw.BusyGlyph + " Recording the run of this finding. Press esc to stop."
	msg, replay := findingMsg{seq: m.runs}, b.project.Replay
	return m.jobs.do(func(context.Context) tea.Msg {
		defer cancel()
		msg.runs, msg.err = replay(ctx, it.number, it.Finding)
		return msg
	})
}

func (m *model) recordedFinding(msg findingMsg) {
	b := m.bench
	if b.main != msg.seq {
		return
	}
	if b.main, m.notice = 0, ""; msg.err != nil {
		m.notice = "The run could not be recorded: " + draw.OneLine(msg.err.Error())
	} else {
		m.showFinding(msg.runs)
	}
}

// showFinding loads a finding's run into the panes, and opens its comparison with the correct run.
func (m *model) showFinding(f *FindingRuns) {
	b := m.bench
	m.switchRun(Ran{Journal: f.Got}, f.position())
	if e := b.Travel.Current(); e == nil || e.At == "" {
		b.ShowFile(f.At)
	}
	if b.Futures = f.comparison(); b.Futures != nil {
		m.openComparison()
		return
	}
	b.turnTo(sourcePane)
	m.notice = draw.OneLine(f.Text)
}

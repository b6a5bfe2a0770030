package tui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tour"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// Tour runs the five-minute tour. It uses only the options that describe the terminal, and needs no workshop folder.
func Tour(ctx context.Context, o Options) error {
	set := newSettings(o.Env, "", o.NoMotion, true)
	set.tty = o.In
	t := terminal{o.In, o.Out, set.env, o.Plain, o.Width, o.Height, o.Profile}
	if t.isPlain() {
		p := &plain{set: set}
		defer p.attach(ctx, t)()
		return p.tour()
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m := newModel(set, &jobs{ctx: ctx})
	m.progress = &progress{}
	m.openTour()
	if err := t.run(ctx, m, cancel); err != nil {
		return err
	}
	return m.tour.err
}

// tourView is the state of the tour. The model's bench holds the panes and the position in the run.
type tourView struct {
	index int
	runs  [tour.Replicated + 1][]*journal.Entry // nil until recorded
	keys  *valueview.KeyColors                  // the colours of the run that was shown last
	name  *draw.Input                           // the learner's name
	own   []*journal.Entry                      // the run with that name; nil until recorded
	err   error
	md    markdown.Renderer
}

func (v *tourView) step() tour.Step { return tour.Steps[v.index] }

type tourRunMsg struct {
	version tour.Version
	entries []*journal.Entry
	err     error
}

// tourNameMsg carries the run with the learner's name.
type tourNameMsg struct {
	name    string
	entries []*journal.Entry
	err     error
}

// appendName shows the next step, and records its run.
func (m *model) appendName() tea.Cmd {
	name := m.tour.name.String()
	m.tour.own = nil
	return tea.Batch(m.showTourStep(m.tour.index+1), m.jobs.do(func(ctx context.Context) tea.Msg {
		entries, err := tour.RecordName(ctx, name)
		return tourNameMsg{name, entries, err}
	}))
}

func (m *model) appendedName(msg tourNameMsg) tea.Cmd {
	if m.screen != tourScreen || msg.name != m.tour.name.String() {
		return nil
	}
	m.tour.own, m.tour.err = msg.entries, msg.err
	switch {
	case msg.err != nil:
		return m.closeTour()
	case m.tour.step().OwnRun:
		return m.showTourStep(m.tour.index)
	}
	return nil
}

// tourInterval is the time for which playback shows each entry.
const tourInterval = 900 * time.Millisecond

// isNewcomer reports whether the learner has opened nothing in the built-in course yet.
func isNewcomer(s *shop, p *progress) bool {
	for _, status := range p.status {
		if settled(status) {
			return false
		}
	}
	return p.place == "" && len(s.f.Routes()) > 0
}

// openTour shows the first step, which needs no run.
func (m *model) openTour() {
	m.screen, m.notice, m.tour.err = tourScreen, "", nil
	m.showTourStep(0)
}

// recordTour records the next missing run in the background.
func (m *model) recordTour() tea.Cmd {
	for v, entries := range m.tour.runs {
		if entries == nil && m.screen == tourScreen {
			return m.jobs.do(func(ctx context.Context) tea.Msg {
				entries, err := tour.Version(v).Record(ctx)
				return tourRunMsg{tour.Version(v), entries, err}
			})
		}
	}
	return nil
}

func (m *model) recordedTour(msg tourRunMsg) tea.Cmd {
	if m.screen != tourScreen || m.tour.runs[msg.version] != nil {
		return nil
	}
	if m.tour.err = msg.err; msg.err != nil {
		return m.closeTour()
	}
	if m.tour.runs[msg.version] = msg.entries; m.tour.step().Version == msg.version && !m.tour.step().OwnRun {
		return tea.Batch(m.showTourStep(m.tour.index), m.recordTour())
	}
	return m.recordTour()
}

func (m *model) showTourStep(index int) tea.Cmd {
	if index == len(tour.Steps) {
		return m.closeTour()
	}
	if tour.Steps[index].AsksName && index != m.tour.index {
		m.tour.name = draw.NewInput(tour.SuggestedName)
	}
	m.tour.index = index
	s, b := m.tour.step(), newBench("Tour", stepPanes)
	m.bench, b.Source, b.Text.Notes = b, stepper.NewSourceFile(tour.FileName, s.Version.Source()), s.Notes
	b.Partitions.HideReplicas = true
	entries := m.tour.runs[s.Version]
	if s.OwnRun {
		entries = m.tour.own
	}
	if entries == nil || s.From == nil {
		return nil
	}
	b.Travel = stepper.NewTravel(entries)
	b.Travel.Live = s.AsksName || s.OwnRun
	b.Travel.Keys.Inherit(m.tour.keys)
	if !s.OwnRun { // it lacks the keys of the other runs
		m.tour.keys = b.Travel.Keys
	}
	if b.GoTo(s.From(entries)); s.To == nil || m.set.noMotion {
		return nil
	}
	m.runs++
	b.Playing = m.runs
	return m.nextTourTick(b.Playing)
}

func (m *model) nextTourTick(seq int) tea.Cmd {
	return m.set.later(tourInterval, func(time.Time) tea.Msg { return playMsg{seq} })
}

// playTour advances playback by one entry.
func (m *model) playTour() tea.Cmd {
	b := m.bench
	if b.GoTo(tour.Seek(b.Travel.All, b.Travel.Pos, 1)); b.Travel.Pos >= m.tour.step().To(b.Travel.All) {
		b.Playing = 0
		return nil
	}
	return m.nextTourTick(b.Playing)
}

// closeTour returns to the chapters, or quits if the tour runs by itself.
func (m *model) closeTour() tea.Cmd {
	if m.shop == nil {
		return tea.Quit
	}
	m.goHome()
	if m.start(); m.tour.err != nil {
		m.notice = "The tour stopped: " + m.tour.err.Error()
	}
	return nil
}

func tourKeys() []*action {
	step := func(id, short, long string, d int, key string) *action {
		return &action{
			id: id, keys: []string{key}, in: onTour, short: short, rank: 2, long: long,
			why: func(m *model) string {
				if m.bench.Travel.IsEmpty() {
					return "The program has not run yet."
				}
				return ""
			},
			do: func(m *model) tea.Cmd {
				b := m.bench
				b.Playing = 0
				b.GoTo(tour.Seek(b.Travel.All, b.Travel.Pos, d))
				return nil
			},
		}
	}
	return []*action{
		{
			id: "tour.next", keys: []string{"enter", "space", "n"}, in: onTour, short: "continue", rank: 1,
			long: "go to the next screen of the tour",
			do:   func(m *model) tea.Cmd { return m.showTourStep(m.tour.index + 1) },
		},
		{
			id: "tour.append", keys: []string{"enter"}, in: onTourName, short: "append", rank: 1,
			long: "append the name that you have typed, or the suggested one", do: (*model).appendName,
		},
		step("tour.back", "back", "step backward through the run", -1, "left"),
		step("tour.on", "step", "step forward through the run", 1, "right"),
		{
			id: "tour.skip", keys: []string{"esc"}, in: onTour | onTourName, short: "skip the tour", rank: 3,
			long: "skip the tour", do: (*model).closeTour,
		},
		{
			id: "tour.previous", keys: []string{"p"}, in: onTour, short: "previous", rank: 4,
			long: "go to the previous screen of the tour",
			why: func(m *model) string {
				if m.tour.index == 0 {
					return "This is the first screen of the tour."
				}
				return ""
			},
			do: func(m *model) tea.Cmd { return m.showTourStep(m.tour.index - 1) },
		},
	}
}

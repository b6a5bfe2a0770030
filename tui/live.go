package tui

import (
	"context"
	"maps"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// This file connects the prompt to the panes.

// promptMode is the state of a screen's prompt.
type promptMode int

const (
	promptClosed   promptMode = iota
	promptFocused             // keys go to the prompt
	promptStepping            // the prompt is open, but keys go to the panes until esc
)

// liveRun is a prompt, and the run of its inputs.
type liveRun struct {
	liveSource
	pane     *prompt.Pane
	commands *clustercmd.Runner // nil in a lesson
	run      *runview.Run
	state    live.State // its Steps are nil until the run has started
	// The playback with the number playing shows the last input: it visits the positions in stops.
	playing  int
	stops    []int
	interval time.Duration
}

type (
	// liveMsg reports that a prompt has news.
	liveMsg   struct{ from *liveRun }
	reloadMsg struct{}
)

const (
	// gradingHeadStart is how long a replay waits for the verdict on the same save, so as not to slow it down.
	gradingHeadStart = 300 * time.Millisecond
	// An input plays for at most maxPlayTime, in at most maxStops steps of at most maxStopTime.
	maxPlayTime = 2 * time.Second
	maxStopTime = 400 * time.Millisecond
	maxStops    = 10
)

// hasPanes reports whether the screen shows the panes of m.bench.
func (m *model) hasPanes() bool { return m.bench != nil && m.screen != tourScreen }

// atPrompt reports whether keys go to the prompt.
func (m *model) atPrompt() bool { return m.hasPanes() && m.bench.promptMode == promptFocused }

func (m *model) promptReason() string {
	if m.set.console.Read == nil {
		return noPrompt
	}
	return ""
}

const noPrompt = `The prompt is not available here. Run "ramaworkshop repl" in a shell.`

// startLive starts a prompt.
func (m *model) startLive(s liveSource) (*liveRun, tea.Cmd) {
	console, dir := m.set.console, workshop.Around(s.file)
	if m.shop != nil {
		dir = m.shop.f.Dir
	}
	l := &liveRun{liveSource: s, run: runview.New(runview.Live)}
	l.run.Source = stepper.NewSourceFile(fileName, "")
	var commands prompt.Commands
	if m.screen == benchScreen {
		l.commands = m.liveCluster().commands
		commands = l.commands
	}
	l.pane = prompt.New(m.jobs.ctx, prompt.Options{
		Open: func(ctx context.Context, emit func(live.Output)) (prompt.Console, error) {
			return console.open(ctx, s, emit)
		},
		History: workshop.TypedIn(dir), Help: console.Help, Commands: commands,
	})
	return l, tea.Batch(m.awaitLive(l), m.jobs.do(func(context.Context) tea.Msg { l.pane.Serve(); return nil }))
}

func (m *model) awaitLive(l *liveRun) tea.Cmd {
	return m.jobs.do(func(context.Context) tea.Msg {
		l.pane.Await()
		return liveMsg{l}
	})
}

// openPrompt focuses the prompt, and starts it if necessary.
func (m *model) openPrompt() (cmd tea.Cmd) {
	switch b := m.bench; {
	case b != nil && b.live != nil && !b.live.pane.Exited():
	case b == nil || b.teaches:
		cmd = m.runSample()
	case m.live != nil && m.live.file == b.file && !m.live.pane.Exited():
		b.live = m.live
		m.reloadLive()
	default:
		if m.live != nil {
			m.drafts[m.live.file] = m.live.pane.Text()
			m.live.pane.Close()
		}
		m.live, cmd = m.startLive(sourceOf(b.file, b.exercise))
		b.live = m.live
		b.live.pane.SetText(m.drafts[b.file])
	}
	m.focusPrompt()
	return cmd
}

// focusPrompt sends the keys to the running prompt, and shows the end of its run.
func (m *model) focusPrompt() {
	b := m.bench
	if b.connected() {
		b.focusClusterPrompt()
		return
	}
	if b.Run != b.live.run && b.focus != pstatesPane || !b.stepping() && !b.teaches {
		b.turnTo(b.live.bestPane())
	}
	b.show(b.live.run)
	b.promptMode = promptFocused
	b.GoTo(b.Travel.Limit)
}

// fillPrompt opens the prompt with an input that the user still has to confirm.
func (m *model) fillPrompt(text string) tea.Cmd {
	cmd := m.openPrompt()
	m.bench.live.pane.SetText(text)
	return cmd
}

func (m *model) closePrompt() {
	m.bench.promptMode = promptClosed
	if m.bench.teaches {
		m.bench.turnTo(taskPane)
	}
}

// cycleAtPrompt shows the next pane. Unlike a focused Verdict pane, it leaves the live run in the other panes.
func (b *bench) cycleAtPrompt() {
	run := b.Run
	if b.teaches && b.focus == taskPane {
		b.focus = b.place(stepPanes).id
	}
	b.cycle(1)
	if b.teaches && b.focus == taskPane { // it is visible anyway
		b.cycle(1)
	}
	b.Run, b.promptMode = run, promptFocused
}

// stepInput moves the focus to the panes, at the start of the last input.
func (m *model) stepInput() {
	b := m.bench
	if b.connected() {
		m.notice = noClusterJournal
		return
	}
	if b.live.run.Travel.IsEmpty() {
		m.notice = "Nothing to step through yet."
		return
	}
	b.show(b.live.run)
	if !b.stepping() {
		b.turnTo(b.live.bestPane())
	}
	b.promptMode, b.Playing = promptStepping, 0
	b.GoTo(b.live.state.From + 1)
	m.notice = "Press → and ← to step, or esc to return to the prompt."
}

// keepLive lets the caller replace the recorded run. If the panes showed the live run, the result restores it.
func (b *bench) keepLive() (restore func()) {
	if b.Kind != runview.Live && b.Kind != runview.Cluster {
		return func() {}
	}
	run, mode, focus, shown := b.Run, b.promptMode, b.focus, maps.Clone(b.shown)
	b.Run = b.recorded
	return func() { b.Run, b.promptMode, b.focus, b.shown = run, mode, focus, shown }
}

// reloadLive replays the inputs of the screen's prompt if its files have changed.
func (m *model) reloadLive() {
	if b := m.bench; b != nil && b.live != nil && !b.connected() {
		b.live.pane.Reload()
	}
}

func (m *model) reloadLiveSoon() tea.Cmd {
	if m.live == nil {
		return nil
	}
	return m.set.later(gradingHeadStart, func(time.Time) tea.Msg { return reloadMsg{} })
}

// followLive shows the news of a prompt.
func (m *model) followLive(l *liveRun) (cmd tea.Cmd) {
	if !l.pane.Exited() {
		cmd = m.awaitLive(l)
	}
	news, old, oldPane := l.pane.Take(), l.state, l.bestPane()
	changed := news.State != nil && l.load(*news.State)
	b := m.bench
	if b == nil || b.live != l {
		return cmd
	}
	if changed && b.Run == l.run {
		if best := l.bestPane(); best != oldPane && b.focus == oldPane {
			b.turnTo(best)
		} else if best != oldPane {
			b.raise(best)
		}
		// A replay only shows its outcome, except in a lesson, where running the sample is the point.
		continues := old.Steps != nil && old.Version == l.state.Version
		if (continues || b.teaches) && !m.set.noMotion {
			m.runs++
			l.playing, b.Playing, l.stops = m.runs, m.runs, b.Stops(l.state.From, maxStops)
			l.interval = min(maxStopTime, maxPlayTime/time.Duration(len(l.stops)))
			cmd = tea.Batch(cmd, m.playInput())
		}
	}
	switch {
	case !m.atPrompt():
	case news.Word == live.Step:
		m.stepInput()
	case news.Word == live.Exit:
		m.closePrompt()
	}
	return cmd
}

// load takes a new state, and reports whether its journal differs from the previous one.
func (l *liveRun) load(s live.State) bool {
	old := l.state
	l.state = s
	files, source := liveFiles(s), l.run.Source
	if old.Steps == nil || !slices.EqualFunc(files, liveFiles(old), exercises.File.Equal) {
		source = newSource(files[0].Name, string(files[0].Text), files)
	} else if s.Version == old.Version && s.Base == old.Base && slices.Equal(s.Entries, old.Entries) {
		return false
	}
	if old.Steps == nil {
		l.run.Text.Top = firstLineOfInterest(source)
	}
	l.run.Load(liveTravel(s), source, "")
	l.pane.UseNames(l.run.Travel.Keys)
	return true
}

// bestPane returns the pane that shows the most of the run.
func (l *liveRun) bestPane() paneID {
	switch t := l.run.Travel; {
	case l.state.Steps == nil, l.state.Problem != "", l.state.HasTasks:
		return partitionsPane
	case len(t.Modules) > 0:
		return pstatesPane
	case !t.IsEmpty():
		return journalPane
	}
	return sourcePane
}

// playInput shows the next step of the last input.
func (m *model) playInput() tea.Cmd {
	b, l := m.bench, m.bench.live
	b.GoTo(l.stops[0])
	l.stops = l.stops[1:]
	if len(l.stops) == 0 {
		b.Playing = 0
		return nil
	}
	seq := l.playing
	return m.set.later(l.interval, func(time.Time) tea.Msg { return playMsg{seq} })
}

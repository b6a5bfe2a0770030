package tui

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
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

// promptDock is the place of the prompt below the panes of a workbench.
type promptDock struct {
	bench *workbench
	live  *liveRun // nil until the prompt is opened
	mode  promptMode
}

// liveRun is a prompt, and the run of its inputs.
type liveRun struct {
	subject.Source
	bench    *workbench // nil while no workbench shows the prompt
	pane     *prompt.Pane
	commands *clustercmd.Runner // nil in a lesson
	run      *runview.Run
	state    live.State // its Steps are nil until the run has started
	// The playback with the number playing shows the last input: it visits the positions in stops.
	playing  int
	stops    []int
	interval time.Duration
	// restAt, if not nil, returns a position that the panes show instead of playing a new run, or 0.
	restAt func(t *stepper.Travel) int
}

const (
	// An input plays for at most maxPlayTime, in at most maxStops steps of at most maxStopTime.
	maxPlayTime = 2 * time.Second
	maxStopTime = 400 * time.Millisecond
	maxStops    = 10
)

// isFocused reports whether keys go to the prompt.
func (d *promptDock) isFocused() bool { return d.mode == promptFocused }

func (u *window) promptReason() string {
	if u.set.console.Read == nil {
		return prompt.Unavailable
	}
	return ""
}

// start starts the subject's prompt.
func (d *promptDock) start() tea.Cmd {
	b := d.bench
	console, p := b.ui.set.console, b.subject.Prompt()
	l := &liveRun{Source: p.Source, bench: b, commands: b.conn.commands, run: runview.New(runview.Live)}
	l.run.Source = stepper.NewSourceFile(verdictview.FileName, "")
	o := prompt.Options{History: workshop.TypedIn(p.Dir)}
	o.Open = func(ctx context.Context, o live.Options) (prompt.Console, error) {
		o.Cluster, o.IsBrief = l.commands, p.IsBrief
		o.BrowseHint = "To browse it, press esc and go to the PStates pane, where / finds a key and enter opens it."
		if p.Sample != nil { // a sample also runs without the prompt, and then esc would close it
			o.BrowseHint = "To browse it, press 4 for the PStates pane. At the prompt or in a search, press esc first."
		}
		return console.Open(ctx, p.File, p.Sample, o)
	}
	d.live, l.pane = l, prompt.New(b.ui.jobs.ctx, o)
	return tea.Batch(l.await(b.ui), b.ui.background(func(context.Context) applyMsg { l.pane.Serve(); return nil }))
}

// await takes the news of the prompt until it exits, whether or not a workbench shows it.
func (l *liveRun) await(u *window) tea.Cmd {
	return u.background(func(context.Context) applyMsg {
		l.pane.Await()
		return func() (cmd tea.Cmd) {
			if !l.pane.Exited() {
				cmd = l.await(u)
			}
			news, old, oldPane := l.pane.Take(), l.state, l.bestPane()
			changed := news.State != nil && l.load(*news.State)
			if b := l.bench; b != nil && b.prompt.live == l {
				if changed && b.Run == l.run {
					cmd = tea.Batch(cmd, b.prompt.showInput(old, oldPane))
				}
				b.prompt.obey(news.Word, news.Address)
			}
			return cmd
		}
	})
}

// open focuses the prompt, and starts it if necessary. The prompt of a file outlives the workbench.
func (d *promptDock) open() (cmd tea.Cmd) {
	b := d.bench
	switch u, file := b.ui, b.subject.Prompt().File; {
	case d.live != nil && !d.live.pane.Exited():
	case file == "":
		cmd = d.start()
	case u.live != nil && u.live.File == file && !u.live.pane.Exited():
		d.live, u.live.bench = u.live, b
		d.reload()
	default:
		if u.live != nil {
			u.drafts[u.live.File] = u.live.pane.Text()
			u.live.pane.Close()
		}
		cmd = d.start()
		u.live = d.live
		d.live.pane.SetText(u.drafts[file])
	}
	d.focus()
	return cmd
}

// openAtFailure is like open, and offers the inputs of the failure that the screen shows, if any. From a check that
// the prompt cannot repeat, it opens the graded run instead.
func (d *promptDock) openAtFailure() tea.Cmd {
	b := d.bench
	if b.focus == pane.Verdict {
		if why := b.subject.OpenUnrepeatable(); why != "" {
			b.showRecorded()
			b.turnTo(pane.Partitions)
			b.ui.notice = why + " This is its graded run. Press ← or → to step, or 8 for the prompt."
			return nil
		}
	}
	failure, wasLive := b.subject.Failure(b.focus), b.Kind == runview.Live
	cmd := d.open()
	if failure != nil && !wasLive && !b.conn.connected {
		d.live.pane.Offer(failure)
	}
	return cmd
}

// focus sends the keys to the running prompt, and shows the end of its run.
func (d *promptDock) focus() {
	b := d.bench
	if b.conn.connected {
		b.conn.focusPrompt()
		return
	}
	hidesRun := b.Run != d.live.run && b.focus != pane.PStates || !b.stepping() && !b.pinned
	if hidesRun && !d.servesApp() {
		b.turnTo(d.live.bestPane())
	}
	b.show(d.live.run)
	d.mode = promptFocused
	b.GoTo(b.Travel.Limit)
}

// fill opens the prompt with an input that the user still has to confirm.
func (d *promptDock) fill(text string) tea.Cmd {
	cmd := d.open()
	d.live.pane.SetText(text)
	return cmd
}

func (d *promptDock) close() {
	d.mode = promptClosed
	if d.bench.pinned {
		d.bench.turnTo(pane.Task)
	}
}

// cyclePanes shows the next pane. Unlike a focused Verdict pane, it leaves the live run in the other panes.
func (d *promptDock) cyclePanes() {
	b := d.bench
	run := b.Run
	if b.pinned && b.focus == pane.Task {
		b.focus = b.place(pane.OfRun).id
	}
	b.cycle(1)
	if b.pinned && b.focus == pane.Task { // it is visible anyway
		b.cycle(1)
	}
	b.Run, d.mode = run, promptFocused
}

// stepInput moves the focus to the panes, at the start of the last input.
func (d *promptDock) stepInput() {
	b := d.bench
	if b.conn.connected {
		b.ui.notice = noClusterJournal
		return
	}
	if d.live.run.Travel.IsEmpty() {
		b.ui.notice = "Nothing to step through yet."
		return
	}
	b.show(d.live.run)
	if !b.stepping() {
		b.turnTo(d.live.bestPane())
	}
	d.mode, b.Playing = promptStepping, 0
	b.inspectors.followInput(nil)
	b.GoTo(d.live.state.From + 1)
	b.ui.notice = "Press → and ← to step, or esc to return to the prompt."
}

// reload replays the inputs of the screen's prompt if its files have changed.
func (d *promptDock) reload() {
	if d.live != nil && !d.bench.conn.connected {
		d.live.pane.Reload()
	}
}

// showInput follows a change of the live run. old and oldPane are its state and its best pane before that.
func (d *promptDock) showInput(old live.State, oldPane pane.ID) tea.Cmd {
	b := d.bench
	l := d.live
	if best := l.bestPane(); best != oldPane && b.focus == oldPane {
		b.turnTo(best)
	} else if best != oldPane {
		b.raise(best)
	}
	// The replay of a file only shows its outcome. Without a file, running the sample is the point.
	continues := old.Steps != nil && old.Version == l.state.Version
	if continues {
		b.inspectors.followInput(l.state.Entries[min(l.state.From, len(l.state.Entries)):])
	}
	if l.restAt != nil {
		if at := l.restAt(b.Travel); at > 0 {
			b.GoTo(at)
			return nil
		}
	}
	if !continues && l.File != "" || b.ui.set.noMotion {
		return nil
	}
	l.playing, l.stops = b.ui.startPlayback(b.Run), b.Stops(l.state.From, maxStops)
	l.interval = min(maxStopTime, maxPlayTime/time.Duration(len(l.stops)))
	return d.playInput()
}

// obey does what a word of the front end asks for, unless the user has left the prompt.
func (d *promptDock) obey(word, address string) {
	switch {
	case !d.isFocused():
	case word == live.Step:
		d.stepInput()
	case word == live.Exit:
		d.close()
	case word == live.Browse:
		d.bench.inspectors.browse(address)
	case word == live.History:
		d.bench.inspectors.browse(address)
		if d.bench.searchesDepots() && address != "" {
			d.bench.Entries.Do(inspector.FindRecordsAt(address, d.bench.Travel.Keys.Names().Clone()))
		} else if d.bench.ui.notice == "" {
			d.bench.ui.notice = "Press v for the history of the selected key."
		}
	}
}

// load takes a new state, and reports whether its journal differs from the previous one.
func (l *liveRun) load(s live.State) bool {
	old := l.state
	l.state = s
	files, source := runview.LiveFiles(s), l.run.Source
	if old.Steps == nil || !slices.EqualFunc(files, runview.LiveFiles(old), exercises.File.Equal) {
		source = runview.NewSource(files[0].Name, string(files[0].Text), files)
	} else if s.Version == old.Version && s.Base == old.Base && slices.Equal(s.Entries, old.Entries) {
		return false
	}
	if old.Steps == nil {
		l.run.Text.Top = runview.FirstLineOfInterest(source)
	}
	l.run.Load(runview.LiveTravel(s), source, "")
	l.pane.UseNames(l.run.Travel.Keys)
	return true
}

// bestPane returns the pane that shows the most of the run.
func (l *liveRun) bestPane() pane.ID {
	switch t := l.run.Travel; {
	case l.state.Steps == nil, l.state.Problem != "", l.state.HasTasks:
		return pane.Partitions
	case len(t.Modules) > 0:
		return pane.PStates
	case !t.IsEmpty():
		return pane.Journal
	}
	return pane.Source
}

// isPlaying reports whether the panes are playing the last input.
func (d *promptDock) isPlaying() bool {
	return d.live != nil && d.bench.Playing != 0 && d.bench.Playing == d.live.playing
}

// playInput shows the next step of the last input.
func (d *promptDock) playInput() tea.Cmd {
	b := d.bench
	l := d.live
	b.GoTo(l.stops[0])
	l.stops = l.stops[1:]
	if len(l.stops) == 0 {
		b.Playing = 0
		return nil
	}
	return b.ui.nextTick(l.playing, l.interval)
}

func (d *promptDock) stepInputReason() string {
	if d.bench.conn.connected {
		return noClusterJournal
	}
	return ""
}

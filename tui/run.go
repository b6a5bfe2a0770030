package tui

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/term"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Options of Run.
type Options struct {
	Folder *workshop.Folder
	Grader exercises.Grader

	// OfferTour opens the tour for a newcomer, if the folder is new or its route includes the tour.
	OfferTour bool

	// RunMain runs the Main of a file, for learners who want to see what it prints; nil leaves that
	// to the command line.
	RunMain func(ctx context.Context, file string) (Ran, error)
	// StepMain runs it event by event, in the order of causes, for learners who predict what it
	// prints; nil leaves that out.
	StepMain func(ctx context.Context, file string) (Ran, error)

	// Enough is the cause of a context that ends these, and leaves it to them to say what the program did until then; nil
	// where they say nothing.
	Enough error

	// Console is the prompt below the panes; without one there is none.
	Console ConsoleOptions

	// Lend starts a program that gets the terminal for a while, the editor, by calling start. The signals that
	// keys send are meant for that program until back is called. nil only starts it.
	Lend func(start func() error) (back func(), err error)

	// Cluster is the cluster of the folder, nil for the one that "ramaworkshop cluster up" starts there.
	Cluster clusterview.Cluster

	// In and Out are the terminal; nil means the program's own.
	In  io.Reader
	Out io.Writer
	// Env is the environment, KEY=VALUE; nil means the program's own.
	Env []string
	// Editor is the command that opens files; "" means $VISUAL, $EDITOR, or what is installed.
	Editor string
	// Plain is for screen readers: lines instead of screens. It is also what is used when the
	// output is no terminal, or a dumb one.
	Plain bool
	// NoMotion leaves out everything that moves by itself.
	NoMotion bool
	// NoMouse leaves the mouse to the terminal.
	NoMouse bool
	// OnFrame, if set, receives the text of each frame that has been composed. It is for benchmarks.
	OnFrame func(text string)

	// Width, Height and Profile say what the terminal is like instead of asking it; they are for
	// tests.
	Width, Height int
	Profile       colorprofile.Profile
}

// StepOptions are the options of Step. The fields that Options has, too, mean the same.
type StepOptions struct {
	Title string
	// Entries are the journal, and Source the program that it is of.
	Entries []*journal.Entry
	Source  Source
	// Before makes the state that the entries began with, where they are only a part of what happened.
	Before []*journal.Entry
	// Note is something to know about the entries, "" for nothing.
	Note string
	// Predict has the learner say what prints next, before it is shown. It is ErrNoPrints when
	// nothing does.
	Predict bool
	// Again runs the program once more; nil when that cannot be done.
	Again stepper.RerunFunc
	// Enough is that of Options, for Again.
	Enough error
	// Ran are the files that ran, and Reread reads them as they are saved now, to tell when they have changed; nil for no
	// files.
	Ran    []exercises.File
	Reread func() ([]exercises.File, error)
	// Console is that of Options, for File.
	Console ConsoleOptions
	File    string
	// Repeat is how it is run again with something that goes wrong; nil when it cannot be.
	Repeat *Repeat
	// Finding, if set, is shown instead of Entries.
	Finding *FindingRuns

	In            io.Reader
	Out           io.Writer
	Env           []string
	Plain         bool
	NoMotion      bool
	NoMouse       bool
	Width, Height int
	Profile       colorprofile.Profile
}

func (o StepOptions) source() *stepper.SourceFile {
	return newSource(o.Source.Name, o.Source.Text, o.Ran)
}

// start returns the position at which the stepper opens.
func (o StepOptions) start() int {
	if o.Predict {
		return 0
	}
	return o.Repeat.FirstFault(o.Entries)
}

// Source is a program's file.
type Source struct{ Name, Text string }

// Run is the workshop. It returns when the learner quits or the context ends.
func Run(ctx context.Context, o Options) error {
	if o.Folder == nil || o.Grader == nil {
		return errors.New("the workshop requires a folder and a grader")
	}
	set := newSettings(o.Env, o.Editor, o.NoMotion, o.NoMouse)
	set.runMain, set.stepMain, set.lend, set.tty = o.RunMain, o.StepMain, o.Lend, o.In
	set.console, set.enough, set.translate = o.Console, o.Enough, program.Clojure
	set.onFrame = o.OnFrame
	t := terminal{o.In, o.Out, set.env, o.Plain, o.Width, o.Height, o.Profile}
	s := &shop{f: o.Folder}
	p, err := s.read()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	j := &jobs{ctx: ctx}
	c := newCourse(o.Folder.Chapters, o.Folder.Catalog)
	c.route = p.route
	if len(c.items) == 0 {
		return errors.New("there are no lessons")
	}
	if t.isPlain() {
		return runPlain(ctx, t, &plain{set: set, shop: s, grader: o.Grader, course: c, progress: p})
	}
	m := newModel(set, j)
	m.shop, m.grader, m.course, m.progress = s, o.Grader, c, p
	if m.cluster = o.Cluster; m.cluster == nil {
		m.cluster = clusterview.Real{Target: clustercmd.Target{Dir: o.Folder.Dir}}
	}
	m.start()
	if o.OfferTour && isNewcomer(s, p) && (o.Folder.Created || p.route != nil && p.route.Tour) {
		m.openTour()
	}
	return t.run(ctx, m, cancel)
}

// Step is the stepper on a recorded run. It returns when the learner quits or the context ends.
func Step(ctx context.Context, o StepOptions) error {
	set := newSettings(o.Env, "", o.NoMotion, o.NoMouse)
	set.tty, set.console, set.enough, set.translate = o.In, o.Console, o.Enough, program.Clojure
	t := terminal{o.In, o.Out, set.env, o.Plain, o.Width, o.Height, o.Profile}
	if t.isPlain() {
		return stepPlain(ctx, t, set, o)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m := newModel(set, &jobs{ctx: ctx})
	m.progress = &progress{}
	m.screen, m.bench = benchScreen, newBench(o.Title, stepPanes)
	m.bench.record(stepper.NewTravelFrom(o.Before, o.Entries), o.source(), "")
	m.bench.Again, m.bench.file, m.notice = o.Again, o.File, o.Note
	m.bench.versions = versions{ran: o.Ran, read: o.Reread}
	m.bench.SetRepeat(o.Repeat)
	if o.Repeat == nil {
		m.bench.Travel.Truncated = o.Note
	}
	m.bench.Source = m.bench.Source.First()
	m.bench.GoTo(o.start())
	m.bench.Text.Top = m.bench.Source.BodyStart()
	if len(m.bench.Travel.Modules) == 0 {
		m.bench.showSource()
	}
	if o.Finding != nil {
		m.showFinding(o.Finding)
	}
	if o.Predict {
		if err := m.bench.startPredict(); err != nil {
			return err
		}
		m.notice = predictHello
	}
	return t.run(ctx, m, cancel)
}

// terminal is what a program runs in.
type terminal struct {
	in            io.Reader
	out           io.Writer
	env           environment
	plain         bool
	width, height int
	profile       colorprofile.Profile
}

// isPlain reports whether lines are all that should, or can, be shown.
func (t terminal) isPlain() bool {
	if t.plain || t.env.get("TERM") == "dumb" {
		return true
	}
	return t.width == 0 && !(isTerminal(t.out, os.Stdout) && isTerminal(t.in, os.Stdin))
}

// isTerminal reports whether a stream, or what stands for it, is a terminal.
func isTerminal(stream any, own *os.File) bool {
	f := fileOf(stream, own)
	return f != nil && term.IsTerminal(f.Fd())
}

// fileOf is the file that a stream is, nil for none; without a stream it is the program's own.
func fileOf(stream any, own *os.File) term.File {
	if stream == nil {
		return own
	}
	f, _ := stream.(term.File)
	return f
}

// framesPerSecond limits the redraw rate. Half of the library's default is enough for text.
const framesPerSecond = 30

// run runs the model in the terminal and waits for what it has started.
func (t terminal) run(ctx context.Context, m *model, cancel context.CancelFunc) error {
	if t.width > 0 {
		m.w, m.h = t.width, t.height
	}
	switch {
	case t.profile != colorprofile.Unknown:
		m.setProfile(t.profile)
	case t.env.noColor():
		m.setProfile(colorprofile.ASCII)
	}
	err := t.show(ctx, tea.NewProgram(m, t.options(ctx)...))
	cancel()
	m.jobs.wait()
	if m.set.saved != nil {
		for range m.set.saved { // the watcher closes it when it has ended
		}
	}
	if errors.Is(err, tea.ErrProgramPanic) {
		return fmt.Errorf("internal error in the terminal UI: %w", err)
	}
	return err
}

// options are those of every program in the terminal.
func (t terminal) options(ctx context.Context) []tea.ProgramOption {
	opts := []tea.ProgramOption{
		tea.WithContext(ctx), tea.WithEnvironment(t.env), tea.WithFPS(framesPerSecond),
		tea.WithoutSignalHandler(), // whoever made the context knows the signals
		tea.WithFilter(func(m tea.Model, msg tea.Msg) tea.Msg {
			followWidthMode(msg)
			return assumeSize(m, msg)
		}),
	}
	if t.in != nil {
		opts = append(opts, tea.WithInput(t.in))
	}
	if t.out != nil {
		opts = append(opts, tea.WithOutput(t.out))
	}
	if t.width > 0 {
		opts = append(opts, tea.WithWindowSize(t.width, t.height))
	}
	switch {
	case t.profile != colorprofile.Unknown:
		opts = append(opts, tea.WithColorProfile(t.profile))
	case t.env.noColor():
		opts = append(opts, tea.WithColorProfile(colorprofile.ASCII))
	}
	return opts
}

// followWidthMode measures text as Bubble Tea does, which turns on Unicode mode if the terminal has it.
func followWidthMode(msg tea.Msg) {
	report, ok := msg.(tea.ModeReportMsg)
	if ok && report.Mode == ansi.ModeUnicodeCore && (report.Value.IsSet() || report.Value == ansi.ModeReset) {
		draw.MeasureGraphemes()
	}
}

// assumeSize replaces a width or height of 0, which a serial console reports, with that of a classic terminal.
func assumeSize(_ tea.Model, msg tea.Msg) tea.Msg {
	if size, ok := msg.(tea.WindowSizeMsg); ok {
		return tea.WindowSizeMsg{Width: cmp.Or(size.Width, 80), Height: cmp.Or(size.Height, 24)}
	}
	return msg
}

// show runs the program until it ends, or until its context does.
func (t terminal) show(ctx context.Context, p *tea.Program) error {
	var err error
	done := make(chan struct{})
	at := lending{tty: t.in}
	at.given()
	go func() { // which may end while the terminal is lent
		defer close(done)
		_, err = p.Run()
	}()
	select {
	case <-done:
	case <-ctx.Done():
		select {
		case <-done:
		case <-time.After(2 * toEnd): // it hangs, or the terminal takes nothing more
			at.mended()
			return context.Cause(ctx)
		}
	}
	if ctx.Err() != nil && !errors.Is(err, tea.ErrProgramPanic) {
		return context.Cause(ctx)
	}
	return err
}

// settings are what the program knows about its surroundings.
type settings struct {
	env      environment
	editor   editor
	noMotion bool
	noMouse  bool

	plainCode bool // there are no colours: code in text needs marks
	links     bool // the terminal may be given links
	saved     <-chan workshop.Saved
	runMain   mainRunner // nil when it cannot be run
	stepMain  mainRunner
	enough    error
	console   ConsoleOptions
	onFrame   func(text string)
	translate translator // nil in tests that do not translate

	// later is tea.Tick; tests have no time.
	later func(d time.Duration, f func(time.Time) tea.Msg) tea.Cmd

	tty  any     // what keys come from, nil for the program's own input
	lend starter // nil where nobody minds signals
}

func newSettings(env []string, editor string, noMotion, noMouse bool) settings {
	if env == nil {
		env = os.Environ()
	}
	e := environment(env)
	return settings{
		env: e, editor: newEditor(editor, e), noMotion: noMotion, noMouse: noMouse, links: e.links(), later: tea.Tick,
	}
}

// setProfile follows what the terminal can show.
func (m *model) setProfile(p colorprofile.Profile) {
	m.profile, m.theme = p, draw.NewTheme(p, m.ground)
	m.set.plainCode = p <= colorprofile.ASCII
	m.set.links = m.set.env.links() && p > colorprofile.NoTTY
	m.home.md.SetBackticks(m.set.plainCode)
	m.lesson.md.SetBackticks(m.set.plainCode)
	if m.bench != nil {
		m.bench.task.md.SetBackticks(m.set.plainCode)
	}
}

// start selects what comes next.
func (m *model) start() {
	m.home.turnTo(m.course, m.course.next(m.progress))
	if m.shop.f.Created {
		m.notice = "Welcome! Your files are in " + m.set.env.tilde(m.shop.f.Dir) + ". Press enter to start."
	} else if isNewcomer(m.shop, m.progress) && m.tour.index == 0 {
		m.notice = "Welcome! Press T for the five-minute tour, or enter to start the course."
	}
}

package tui

import (
	"context"
	"errors"
	"io"
	"os"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/lineinput"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/plain"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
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
	// Lines has the lines of In if the caller is already reading them. It requires Plain.
	Lines <-chan lineinput.Line

	In            io.Reader
	Out           io.Writer
	Env           []string
	Plain         bool
	NoMotion      bool
	NoMouse       bool
	Width, Height int
	Profile       colorprofile.Profile
}

// recording returns the run at the position at which the stepper opens.
func (o StepOptions) recording(env environ.Env) *subject.Recording {
	recording := subject.NewRecording(o.Title, o.File, o.Ran, o.Reread, env)
	r := recording.Recorded()
	r.Load(stepper.NewTravelFrom(o.Before, o.Entries), runview.NewSource(o.Source.Name, o.Source.Text, o.Ran), "")
	r.Again, r.Source = o.Again, r.Source.First()
	r.SetRepeat(o.Repeat)
	if o.Repeat == nil {
		r.Travel.Truncated = o.Note
	}
	start := o.Repeat.FirstFault(o.Entries)
	if o.Predict {
		start = 0
	}
	r.GoTo(start)
	r.Text.Top = r.Source.BodyStart()
	return recording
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
	cluster := o.Cluster
	if cluster == nil {
		cluster = clusterview.Real{Target: clustercmd.Target{Dir: o.Folder.Dir}}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	session := grading.NewSession(ctx, grading.Config{
		Folder: o.Folder, Grader: o.Grader, Interactive: true, ClusterChanges: cluster.Changes,
	})
	defer session.Close()
	ws, err := subject.NewWorkshop(session, set.env)
	if err != nil {
		return err
	}
	if t.isPlain() {
		return plain.Workshop(ctx, t.plainOptions(set), ws)
	}
	m := newModel(set, &jobs{ctx: ctx})
	w := newWorkshopUI(m.window, ws, cluster)
	var tour tea.Cmd
	routeHasTour := ws.Progress.Route != nil && ws.Progress.Route.Tour
	if o.OfferTour && course.IsNewcomer(o.Folder, ws.Progress) && (o.Folder.Created || routeHasTour) {
		tour = w.tour.open()
	}
	m.start = func() tea.Cmd { return tea.Batch(w.start(), tour) }
	return t.run(ctx, m, cancel)
}

// Step is the stepper on a recorded run. It returns when the learner quits or the context ends.
func Step(ctx context.Context, o StepOptions) error {
	set := o.settings()
	t := terminal{o.In, o.Out, set.env, o.Plain, o.Width, o.Height, o.Profile}
	if t.isPlain() {
		options := t.plainOptions(set)
		options.Lines = o.Lines
		opening := plain.Opening{Note: o.Note, Predict: o.Predict, Finding: o.Finding}
		return plain.Recording(ctx, options, o.recording(set.env), opening)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m, err := o.model(ctx)
	if err != nil {
		return err
	}
	return t.run(ctx, m, cancel)
}

func (o StepOptions) settings() settings {
	set := newSettings(o.Env, "", o.NoMotion, o.NoMouse)
	set.tty, set.console, set.enough, set.translate = o.In, o.Console, o.Enough, program.Clojure
	return set
}

// model returns the full-screen stepper.
func (o StepOptions) model(ctx context.Context) (*model, error) {
	m := newModel(o.settings(), &jobs{ctx: ctx})
	s := newRecordingScreen(m.window, o.recording(m.set.env))
	m.open(s)
	m.start, m.notice = s.start, o.Note
	if len(s.Travel.Modules) == 0 {
		s.showSource()
	}
	if o.Finding != nil {
		s.showFinding(o.Finding)
	}
	if o.Predict {
		return m, s.quiz.begin()
	}
	return m, nil
}

// settings are what the program knows about its surroundings.
type settings struct {
	env      environ.Env
	editor   editor
	noMotion bool
	noMouse  bool

	runMain   subject.Runner // nil when it cannot be run
	stepMain  subject.Runner
	enough    error
	console   ConsoleOptions
	onFrame   func(text string)
	translate runview.Translator // nil in tests that do not translate

	// later is tea.Tick; tests have no time.
	later func(d time.Duration, f func(time.Time) tea.Msg) tea.Cmd

	tty  any     // what keys come from, nil for the program's own input
	lend starter // nil where nobody minds signals
}

func newSettings(env []string, editor string, noMotion, noMouse bool) settings {
	if env == nil {
		env = os.Environ()
	}
	e := environ.Env(env)
	return settings{
		env: e, editor: newEditor(editor, e), noMotion: noMotion, noMouse: noMouse, later: tea.Tick,
	}
}

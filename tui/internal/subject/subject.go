// Package subject has one type for each thing that a user can open: an [Exercise], a [Project], a [Recording], a
// lesson's [Sample], a real [Cluster] and the [Tour]. A subject supplies its title, panes, keys, runs, prompt and file
// to edit. The full-screen UI and plain mode share them, so they know nothing about Bubble Tea and start no goroutines.
package subject

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/costview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Subject is what the user has open. A front end learns everything that differs between the kinds of subject from these
// methods, and never asks which kind it has.
type Subject interface {
	Title() string
	// Status returns a few styled words about the subject's state, or "".
	Status() string
	// Keys returns the scope of the subject's own key bindings.
	Keys() scope.Set
	// Panes returns the panes in the order of their tabs.
	Panes() []pane.Pane
	// NoPane explains why the digit of a standard pane focuses nothing.
	NoPane(id pane.ID) string
	Prompt() Prompt
	// Failure returns the failure with which the prompt should start when it is opened from a pane, or nil.
	Failure(focus pane.ID) Failure
	// OpenUnrepeatable goes to the selected failure in its recorded run if the prompt cannot repeat it, and says why.
	OpenUnrepeatable() string

	// Recorded returns the subject's own run. The methods that store a run in it do not show it.
	Recorded() *runview.Run
	// Describe returns what the subject knows about a run that is shown, which need not be its own.
	Describe(shown *runview.Run) Description
	// Annotate returns what the subject adds to the panes of a run.
	Annotate(shown *runview.Run, focus pane.ID) Annotations
	// Run runs the saved program. Unlike the other methods, it may be called from any goroutine.
	Run(ctx context.Context, run Runner) (stepper.Ran, error)
	// Store makes the result of Run the recorded run.
	Store(ran stepper.Ran)

	// Files returns the files of the recorded run's program. They need not include the first one.
	Files() []exercises.File
	// EditTarget returns the file and the line at which the editor opens.
	EditTarget(shown *runview.Run, focus pane.ID) (file string, line int)
}

// Runner runs the Main of a file.
type Runner func(ctx context.Context, file string) (stepper.Ran, error)

// Failure returns the run of a failed check or a finding. It may be called from any goroutine.
type Failure func(ctx context.Context) (*live.Failure, error)

// Source is the code of a live run: the program of a file, a sample, or both.
type Source struct {
	File   string
	Sample *lessons.Sample
	// IsBrief is set if the file answers a brief.
	IsBrief bool
}

// Prompt describes the prompt of a subject.
type Prompt struct {
	Source
	// Dir is the workshop folder that keeps the history of inputs, or "".
	Dir string
	// Commands runs the commands of a real cluster. It is nil if the prompt has none.
	Commands *clustercmd.Runner
}

// Description is what a subject knows about a run.
type Description struct {
	Of      string // what ran, such as "the start file"
	Missing string // why the journal is empty, or ""
	Awaited bool   // the first run is on its way
	Grading bool
	// NeedsMain is set if faults, skipped records and predictions require a run of Main instead of this one. HasMain
	// reports whether there is a Main for that.
	NeedsMain, HasMain bool
	OnCluster          bool // the program works on a real cluster
}

// MainSignature is what a program that can be run has.
const MainSignature = "func Main(ctx context.Context) error"

// InMain says that something can be done in a run of Main, which a graded run is not.
func (d Description) InMain(can string) string {
	if d.HasMain {
		return "Press x to run Main, then " + can + " in that run."
	}
	return "Add a " + MainSignature + " and press x to run it, then " + can + " in that run."
}

// Annotations is what a subject adds to the panes of a run.
type Annotations struct {
	Notes     map[int][]string // shown below the lines of source with these numbers
	Mark      string           // the position to mark instead of the run's own, or ""
	Placement bool             // the Partitions pane shows threads and workers
}

// base has the methods that most kinds of subject share.
type base struct {
	title  string
	prompt Prompt
	run    *runview.Run
}

func newBase(title string, prompt Prompt) base { return base{title, prompt, runview.New("")} }

func (b *base) Title() string                              { return b.title }
func (b *base) Status() string                             { return "" }
func (b *base) NoPane(id pane.ID) string                   { return "There is no " + string(id) + " pane here." }
func (b *base) Prompt() Prompt                             { return b.prompt }
func (b *base) OpenUnrepeatable() string                   { return "" }
func (b *base) Failure(pane.ID) Failure                    { return nil }
func (b *base) Recorded() *runview.Run                     { return b.run }
func (b *base) Describe(*runview.Run) Description          { return Description{Of: "Main"} }
func (b *base) Annotate(*runview.Run, pane.ID) Annotations { return Annotations{} }
func (b *base) Files() []exercises.File                    { return nil }

func (b *base) Run(ctx context.Context, run Runner) (stepper.Ran, error) {
	return run(ctx, b.prompt.File)
}

func (b *base) Store(ran stepper.Ran) { b.run.Store(ran, runview.RerunSource(b.run.Source, ran)) }

func (b *base) EditTarget(shown *runview.Run, focus pane.ID) (file string, line int) {
	return b.pathOf(shown.Source), shown.Line(focus == pane.Source)
}

// pathOf returns the path of one of the program's files.
func (b *base) pathOf(s *stepper.SourceFile) string {
	return filepath.Join(bundle.Dir(b.prompt.File), s.Name)
}

// filePrompt returns the prompt of a file that is not an exercise.
func filePrompt(file string, env environ.Env) Prompt {
	r := clusterCommands(file)
	if address := env.Get("RAMAWORKSHOP_CLUSTER"); address != "" {
		r.Home = clustercmd.At(address, env.Get("RAMAWORKSHOP_TLS_DIR"))
	}
	return Prompt{Source{File: file}, workshop.Around(file), r}
}

// clusterCommands returns the cluster commands for the prompt of a file. They are not connected.
func clusterCommands(file string) *clustercmd.Runner {
	r := &clustercmd.Runner{}
	if path, err := filepath.Abs(file); err == nil && file != "" {
		r.Files, r.Home.Dir = path, workshop.Around(path)
		if filepath.Ext(path) == ".go" {
			r.Files = filepath.Dir(path)
		}
	}
	return r
}

// numbered returns the panes of an exercise or a project, which have the same keys. cost may be empty.
func numbered(task, verdict pane.Pane, cost ...pane.Pane) []pane.Pane {
	task.ID, task.Key, task.Keys = pane.Task, "1", scope.Task
	verdict.ID, verdict.Key = pane.Verdict, "2"
	return slices.Concat([]pane.Pane{task, verdict}, pane.Run(3), []pane.Pane{clusterPane("7")}, cost)
}

func clusterPane(key string) pane.Pane {
	return pane.Pane{ID: pane.Cluster, Key: key, Keys: scope.Cluster}
}

// costPane returns the Cost pane. It shows the text of placeholder unless that is "", and otherwise the report.
func costPane(
	v *costview.View, report func() (*cost.Report, *stepper.SourceFile), placeholder func() string,
) pane.Pane {
	return pane.Pane{
		ID: pane.Cost, Key: "9", Keys: scope.Cost, Scroll: &v.Scroll, Move: v.Move,
		Render: func(w, h int, _ *runview.Run) []string {
			if text := placeholder(); text != "" {
				return draw.Wrap(text, w)
			}
			r, source := report()
			return v.Render(w, h, r, source)
		},
		Copy: func() (what, text string) {
			if r, _ := report(); r != nil {
				text = strings.Join(costview.Lines(r, func(at string) string { return at }, true), "\n")
			}
			if v.Comparison != nil {
				text = strings.Join(costview.ComparisonText(v.Comparison), "\n") + "\n\n" + text
			}
			return "the cost report", text
		},
	}
}

func measuring() string { return draw.Muted.Render(draw.BusyGlyph + " measuring") }

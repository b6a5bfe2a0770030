package subject

import (
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/costview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// Exercise is an exercise of the course. Its recorded run is the graded one, one of Main, or that of a cost note.
type Exercise struct {
	base
	Exercise *exercises.Exercise
	Item     int // its index in the course
	Attempt  *verdictview.Attempt
	Asked    bool      // the learner has asked for a verdict
	App      *app.View // nil unless the exercise runs the to-do app
	InEnding bool      // the screen shows the finale

	workshop *Workshop
	display  *Display
	task     taskView
	verdict  verdictview.View
	cost     costview.View
	// main has the files of the run of Main that is being read, which no verdict replaces. It is nil if the recorded run
	// is another one, if other files were saved since, or if a verdict was asked for.
	main    []exercises.File
	hasMain bool
}

// NewExercise opens the exercise at an index of the course, with its latest verdict.
func NewExercise(w *Workshop, item int, d *Display) *Exercise {
	e := w.Course.Items[item].Exercise
	file := w.Folder.File(e)
	commands := clusterCommands(file)
	if grading.OnCluster(e) {
		commands.Connect(commands.Home)
		commands.Use(e.Module(file))
	}
	x := &Exercise{
		base:     newBase(e.Title, Prompt{Source{file, e.Prompt, e.IsBrief}, w.Folder.Dir, commands}),
		Exercise: e, Item: item, Attempt: w.Attempt(e), workshop: w, display: d,
	}
	if e.App() != "" {
		x.App = &app.View{Exercise: e.ID}
	}
	x.FollowFiles()
	if x.Attempt.Status() != "" {
		x.StoreVerdict()
	}
	return x
}

// Title implements Subject.
func (x *Exercise) Title() string {
	if x.InEnding {
		return lessons.Finale().Title
	}
	return x.base.Title()
}

// Place returns the index of the item that is shown: the exercise, or the finale that runs on its app.
func (x *Exercise) Place() int {
	if x.InEnding {
		return x.workshop.Course.Finale()
	}
	return x.Item
}

// Keys implements Subject.
func (x *Exercise) Keys() scope.Set { return scope.Exercise }

// Panes implements Subject.
func (x *Exercise) Panes() []pane.Pane {
	if x.App == nil {
		return x.numberedPanes()
	}
	return append(x.numberedPanes(), pane.Pane{
		ID: pane.App, Key: "A", Keys: scope.App, Beside: pane.Task, Scroll: &x.App.Scroll, Move: x.App.Move,
		Render: func(w, h int, shown *runview.Run) []string {
			return x.App.Render(w, h, shown, x.display.Focus == pane.App)
		},
	})
}

func (x *Exercise) numberedPanes() []pane.Pane {
	a := x.Attempt
	task := pane.Pane{
		Scroll: &x.task.Scroll,
		Render: func(w, h int, _ *runview.Run) []string { return x.task.Render(w, h, x.taskInfo()) },
		Rows:   func(w int) int { return len(x.task.lines(w, x.taskInfo())) },
		Copy:   func() (what, text string) { return "the path", x.prompt.File },
	}
	verdict := pane.Pane{
		Keys: scope.Verdict, Scroll: &x.verdict.Scroll, Move: x.moveCheck,
		Render: func(w, h int, _ *runview.Run) []string {
			keys := verdictview.Keys{Own: x.display.Focus == pane.Verdict}
			if x.display.Focus != "" {
				keys.Continuation = x.Continuation()
			}
			x.verdict.Note = workshop.PlainNotice(x.workshop.Progress.Notice[x.Exercise.ID])
			return x.verdict.Render(w, h, a, keys)
		},
		Copy:    func() (what, text string) { return "the finding", verdictview.Finding(x.verdict.Selected(a)) },
		History: func() string { return x.Check().History },
	}
	if x.Exercise.Workload == nil {
		return numbered(task, verdict)
	}
	costs := costPane(&x.cost, func() (*cost.Report, *stepper.SourceFile) {
		x.cost.Comparison = a.Comparison
		return a.Cost, a.Source
	}, x.noCost)
	costs.Empty = func() bool { return a.Cost == nil && !a.Measuring }
	return numbered(task, verdict, costs)
}

func (x *Exercise) noCost() string {
	switch a := x.Attempt; {
	case a.Measuring:
		return measuring()
	case a.Cost != nil:
		return ""
	case a.Status() == grade.Passed && !a.Grading:
		return "There is no cost report, because your module could not run the exercise's workload."
	}
	return "When the exercise passes, this pane shows what your design costs and how that cost grows."
}

// NoPane implements Subject.
func (x *Exercise) NoPane(id pane.ID) string {
	if id == pane.Cluster {
		return "There is no cluster in " + x.workshop.Env.Tilde(x.workshop.Folder.Dir) +
			`. Run "ramaworkshop cluster up" in that folder, then press 7.`
	}
	return "This exercise has no cost report."
}

// Status returns the verdict on the file as it is, and whether the exercise was passed before.
func (x *Exercise) Status() string {
	a, stored := x.Attempt, x.workshop.Progress.Status[x.Exercise.ID]
	unsolvedStart := a.Untouched && a.Status() == workshop.NotYet
	switch {
	case x.InEnding: // the finale stops nodes on purpose, so a verdict on the cluster says nothing
		return draw.Muted.Render(x.workshop.Course.Result(x.Place(), x.workshop.Progress))
	case a.Grading:
		return draw.Muted.Render(a.Working())
	case unsolvedStart && x.Asked:
		return a.Summary() + draw.Muted.Render(" · start file")
	case unsolvedStart || a.Status() == "":
		return verdictview.StatusSign(stored).String()
	case stored == workshop.Passed && a.Status() != workshop.Passed:
		return a.Summary() + draw.Muted.Render(" · passed earlier")
	}
	return a.Summary()
}

// Continuation says how to continue the course from the exercise.
func (x *Exercise) Continuation() string {
	c := x.workshop.Course
	switch n := c.After(x.Item, x.workshop.Progress); {
	case x.InEnding:
		return "The next step is shown above the prompt."
	case n < 0:
		return "No exercises remain. Press n for the course summary."
	case c.Items[n].IsFinale():
		return "Press n for the finale, in which your app survives the loss of a node."
	case c.Rank(n) < c.Rank(x.Item):
		return "Press n to return to an unfinished part of the course: " + c.Items[n].Title() + "."
	case x.App != nil && x.display.Focus != pane.App:
		return "Press n to continue, or A to use your app."
	}
	return "Press n to continue."
}

// Describe implements Subject.
func (x *Exercise) Describe(shown *runview.Run) Description {
	a := x.Attempt
	d := Description{
		Of: "this file", Missing: verdictview.NothingRan(a), Awaited: a.Status() == "", Grading: a.Grading,
		NeedsMain: shown.Kind != runview.Main, HasMain: x.hasMain, OnCluster: grading.OnCluster(x.Exercise),
	}
	if shown.Kind == runview.Main {
		d.Of, d.Missing = "Main", "Main launched no module, so there is nothing to step through."
	} else if a.Untouched {
		d.Of = "the start file"
	}
	if a.Grading && shown.Kind != runview.Main {
		d.Missing = a.Working()
	} else if d.OnCluster {
		d.Missing += " This exercise uses the cluster: press 7 to see it."
	}
	return d
}

// Annotate implements Subject.
func (x *Exercise) Annotate(_ *runview.Run, focus pane.ID) Annotations {
	// The placement in the start file's run would give the answer away.
	notes := Annotations{Placement: x.Exercise.ShowsPlacement && !x.Attempt.Untouched}
	if n := x.CostNote(); n != nil && focus == pane.Cost {
		notes.Mark = n.At
	}
	return notes
}

// Files implements Subject.
func (x *Exercise) Files() []exercises.File { return x.Attempt.Files.Beside }

// Run implements Subject. The result has the files as they were saved when the run started.
func (x *Exercise) Run(ctx context.Context, run Runner) (stepper.Ran, error) {
	text, err := x.workshop.Folder.Read(x.Exercise)
	if err != nil {
		return stepper.Ran{}, err
	}
	beside, err := x.workshop.Folder.Beside(x.Exercise)
	if err != nil {
		return stepper.Ran{}, err
	}
	ran, err := x.base.Run(ctx, run)
	ran.Files = withMain(text, beside)
	return ran, err
}

func withMain(text []byte, beside []exercises.File) []exercises.File {
	return append([]exercises.File{{Name: verdictview.FileName, Text: text}}, beside...)
}

// Store implements Subject.
func (x *Exercise) Store(ran stepper.Ran) {
	x.run.Store(ran, runview.NewSource(verdictview.FileName, string(ran.Files[0].Text), ran.Files))
	x.run.Kind, x.main = runview.Main, ran.Files
}

// KeepsMain reports whether the recorded run is one of Main that no verdict replaces.
func (x *Exercise) KeepsMain() bool { return x.main != nil }

// ReleaseMain lets the next verdict replace the run of Main.
func (x *Exercise) ReleaseMain() { x.main = nil }

// FollowFiles must be called when the attempt has read the files.
func (x *Exercise) FollowFiles() {
	files := x.Attempt.Files
	if !slices.EqualFunc(x.main, withMain(files.Text, files.Beside), exercises.File.Equal) {
		x.ReleaseMain()
	}
	if files.Text == nil { // they have not been read yet
		files.Text = x.Exercise.Start
	}
	x.hasMain = exercises.HasMain(files.Text, files.Beside)
}

// CostNote returns the selected note of the cost report, or nil.
func (x *Exercise) CostNote() *cost.Note { return x.cost.Selected(x.Attempt.Cost) }

// StoreWorkload makes the run of a cost note the recorded run, at a position of its journal.
func (x *Exercise) StoreWorkload(entries []*journal.Entry, at int) {
	x.run.Load(stepper.NewTravel(entries), x.Attempt.Source, "")
	x.run.Kind, x.main = runview.Workload, nil
	x.run.GoTo(at)
}

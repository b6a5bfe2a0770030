package tui

import (
	"context"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// bench is the workbench: an exercise with its panes, or, without one, a recorded run to step
// through.
type bench struct {
	title    string
	exercise *exercises.Exercise // nil for the stepper alone
	project  *project            // set instead of exercise for a program of the user's own
	item     int                 // where in the course it is
	file     string              // the path of the learner's file

	arrangement
	// Run is the run that the panes show: recorded, or the run of the prompt or of a cluster.
	*runview.Run
	// recorded is the latest run of the grader, of Main or of a workload.
	recorded   *runview.Run
	live       *liveRun // nil until the prompt is opened
	promptMode promptMode
	predict    *stepper.Prediction // nil while nothing is predicted
	answer     draw.Input          // what is typed as the next print
	// ran is the run of Main that is being read: no verdict takes its place. nil when another file was saved since, or a
	// verdict was asked for.
	ran *ranMsg

	versions versions // of the files, where it is a run of some

	main       int // the number of the Main that runs, 0 for none
	cancelMain context.CancelFunc
	enough     func() // ends it, and has it show what it did; nil when that cannot be
	predicts   bool   // what it prints is to be predicted
	injects    bool   // the fault menu opens when the run has finished
	anew       bool   // it is the file as it is saved now

	task    taskView
	verdict verdictView
	review  reviewView
	cluster clusterview.View
	real    *liveCluster // see model.liveCluster
	cost    costView

	askedSolution bool // s was pressed while hints were left
}

var (
	exercisePanes = []paneID{
		taskPane, verdictPane, partitionsPane, pstatesPane, journalPane, sourcePane, clusterPane, costPane,
	}
	stepPanes = []paneID{partitionsPane, pstatesPane, journalPane, sourcePane}
)

// panesWith returns the panes of an exercise. Each keeps its number, whichever others are missing.
func panesWith(e *exercises.Exercise, cluster bool) []paneID {
	return slices.DeleteFunc(slices.Clone(exercisePanes), func(id paneID) bool {
		return id == clusterPane && !cluster || id == costPane && e.Workload == nil
	})
}

func newBench(title string, panes []paneID) *bench {
	run := runview.New("")
	return &bench{
		title: title, Run: run, recorded: run,
		arrangement: arrangement{panes: panes, focus: panes[0], shown: map[paneID]int{}},
	}
}

// scope says which keys mean something on the workbench.
func (b *bench) scope() scope {
	c := map[paneID]scope{
		taskPane: onTask, verdictPane: onVerdict, partitionsPane: onPartitions, pstatesPane: onPStates,
		journalPane: onJournal, sourcePane: onSource, clusterPane: onCluster, costPane: onCost,
	}[b.focus] | onStepper
	switch {
	case b.project != nil && b.focus == verdictPane:
		c = onReview | onProject | onStepper
	case b.project != nil:
		c |= onProject
	case b.exercise != nil:
		c |= onBench
	case b.teaches:
		c |= onSampleRun
	default:
		c |= onFile
	}
	return c
}

// turnTo focuses a pane and puts it on top of those that share its place.
func (b *bench) turnTo(id paneID) {
	if !b.has(id) {
		return
	}
	if id == verdictPane && b.Kind == runview.Live {
		b.show(b.recorded)
		b.promptMode = promptClosed
	}
	b.focus = id
	b.raise(id)
}

// raise puts a pane on top of those that share its place, unless one of them has the focus.
func (b *bench) raise(id paneID) {
	b.turns++
	b.shown[id] = b.turns
}

// showSource focuses the program. Of one without modules only the journal has more to show.
func (b *bench) showSource() {
	if len(b.Travel.Modules) == 0 {
		b.turnTo(journalPane)
	}
	b.turnTo(sourcePane)
}

// cycle focuses the pane d further on.
func (b *bench) cycle(d int) {
	i := slices.Index(b.panes, b.focus)
	b.turnTo(b.panes[(i+d+len(b.panes))%len(b.panes)])
}

// record shows another recorded run: its end, where the outcome is.
func (b *bench) record(t *stepper.Travel, s *stepper.SourceFile, output string) {
	b.show(b.recorded)
	b.Load(t, s, output)
	b.predict, b.below, b.asking, b.ran = nil, 0, false, nil
}

// show puts a run into the panes.
func (b *bench) show(r *runview.Run) {
	if b.Run != r {
		b.Playing = 0
		b.Run = r
	}
}

// printed is what the journal pane shows as output.
func (m *model) printed() stepper.Output {
	b := m.bench
	p := stepper.Output{Program: "the program", Text: b.Output, Placeholder: "No output.", Tail: b.Failed}
	if p.Text == "" {
		p.Text, p.Tail = b.Travel.Output(), true
	}
	if b.Repeat.Truncated() != "" {
		p.Placeholder = "No output so far. " + b.Repeat.Truncated()
	}
	switch {
	case b.Kind == runview.Live:
		p.Program = "the live run"
	case b.Kind == runview.Main:
		p.Program = "Main"
	case m.hasMain():
		p.Program, p.Placeholder = "the graded run", "No output. Grading does not run Main; press x to run it."
	}
	return p
}

// take shows a verdict.
func (b *bench) take(a *attempt) {
	b.verdict, b.cost = verdictView{}, costView{}
	b.recordGraded(a)
}

// recordGraded shows the run that was graded.
func (b *bench) recordGraded(a *attempt) {
	b.show(b.recorded)
	if b.Kind == runview.Main {
		b.Journal.ShowOutput = false
	}
	if b.Source == nil && a.source != nil {
		b.Text.Top = firstLineOfInterest(a.source)
	}
	b.record(stepper.NewTravel(a.story()), a.source, a.output())
	b.Kind, b.LineReport = runview.Graded, a.cost
	if a.verdict != nil {
		b.Travel.NameIDs(a.verdict.Labels.IDs)
	}
	if len(b.Travel.Modules) == 0 && !b.Travel.IsEmpty() && b.shown[journalPane] == 0 {
		b.raise(journalPane) // the panes that share its place are empty
	}
	b.followCheck(a, a.untouched)
}

// firstLineOfInterest returns the index of the line at which the Source pane opens: the first module, or else the
// first line after the imports.
func firstLineOfInterest(s *stepper.SourceFile) int {
	if before, _, ok := strings.Cut(s.Text, " Module("); ok {
		return strings.Count(before, "\n")
	}
	return s.BodyStart()
}

// line is the line of the file to look at: that of the selected cost note, else that of the entry.
func (b *bench) line(a *attempt) int {
	if n := b.cost.selected(a); n != nil && b.focus == costPane {
		return a.source.FileAt(n.At).LineAt(n.At)
	}
	if b.focus == sourcePane && b.Text.Mark > 0 {
		return b.Text.Mark
	}
	return b.Source.LineOf(b.Travel.Current())
}

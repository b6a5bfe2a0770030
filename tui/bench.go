package tui

import (
	"context"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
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
	from     *bench              // where the prompt is whose last call this goes through, nil for none

	arrangement
	travel  *stepper.Travel
	source  *stepper.SourceFile
	output  string              // what the program printed, when that is known as a whole
	playing int                 // the number of the play that is under way, 0 for none
	predict *stepper.Prediction // nil while nothing is predicted
	answer  draw.Input          // what is typed as the next print
	ofMain  bool                // it is Main that ran, and not the grader
	failed  bool                // and it failed
	// lineReport has the costs that are shown below the lines of source, or is nil.
	lineReport *cost.Report
	// ofWorkload is set if the run is that of a cost note, and not the graded one.
	ofWorkload bool
	// ran is the run of Main that is being read: no verdict takes its place. nil when another file was saved since, or a
	// verdict was asked for.
	ran *ranMsg

	versions versions           // of the files, where it is a run of some
	again    stepper.RerunFunc  // runs what is shown once more, nil when that cannot be done
	skipped  []journal.Work     // what it was told to skip
	repeat   *Repeat            // how it is made again with something that goes wrong, nil when it cannot be
	futures  *stepper.FaultRuns // what came of that last

	main       int // the number of the Main that runs, 0 for none
	cancelMain context.CancelFunc
	enough     func() // ends it, and has it show what it did; nil when that cannot be
	predicts   bool   // what it prints is to be predicted
	injects    bool   // the fault menu opens when the run has finished
	anew       bool   // it is the file as it is saved now

	task       taskView
	verdict    verdictView
	review     reviewView
	partitions stepper.PartitionsView
	pstates    stepper.PStatesView
	journal    stepper.JournalView
	text       stepper.SourceView
	cluster    clusterview.View
	cost       costView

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
	return &bench{
		title: title, travel: stepper.NewTravel(nil),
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
	case b.from == nil:
		c |= onFile
	}
	return c
}

// turnTo focuses a pane and puts it on top of those that share its place.
func (b *bench) turnTo(id paneID) {
	if !b.has(id) {
		return
	}
	b.focus = id
	b.raise(id)
}

// raise puts a pane on top of those that share its place, unless one of them has the focus.
func (b *bench) raise(id paneID) {
	b.turns++
	b.shown[id] = b.turns
}

// choose turns to a pane by its number or title. That of the cluster, chosen once more, shows the nodes again.
func (b *bench) choose(id paneID) {
	if id == clusterPane && b.focus == id {
		b.cluster.ShowOverview()
	}
	b.turnTo(id)
}

// showSource focuses the program. Of one without modules only the journal has more to show.
func (b *bench) showSource() {
	if len(b.travel.Modules) == 0 {
		b.turnTo(journalPane)
	}
	b.turnTo(sourcePane)
}

// cycle focuses the pane d further on.
func (b *bench) cycle(d int) {
	i := slices.Index(b.panes, b.focus)
	b.turnTo(b.panes[(i+d+len(b.panes))%len(b.panes)])
}

// record shows another run: its end, where the outcome is.
func (b *bench) record(t *stepper.Travel, s *stepper.SourceFile, output string) {
	before := b.source
	t.Keys.Inherit(b.travel.Keys)
	b.travel, b.source, b.output, b.playing, b.ofMain = t, s, output, 0, false
	b.predict, b.below, b.asking, b.failed, b.ofWorkload = nil, 0, false, false, false
	if s.First() != before.First() {
		b.lineReport = nil
	} else {
		b.source = before
	}
	b.again, b.skipped, b.ran, b.repeat, b.futures = nil, nil, nil, nil, nil
	b.journal.OutputScroll = draw.Scroll{}
	b.moved()
}

// repeats says how the run that is shown is made again.
func (b *bench) repeats(r *Repeat) { b.repeat, b.travel.Truncated = r, r.Truncated() }

// ended says what comes behind the last entry.
func (b *bench) ended() string {
	if b.repeat == nil && b.travel.Truncated != "" {
		return "End of the journal. " + b.travel.Truncated
	}
	return b.repeat.EndMessage()
}

// goTo moves the stepper.
func (b *bench) goTo(n int) {
	b.travel.GoTo(n)
	b.moved()
}

// moved lets the panes follow the position.
func (b *bench) moved() {
	b.text.Mark = 0
	if e := b.travel.Current(); e != nil {
		b.showFile(e.At)
	}
	b.pstates.ShowCurrent(b.travel)
	b.partitions.ShowCurrent(b.travel)
}

// printed is what the journal pane shows as output.
func (m *model) printed() stepper.Output {
	b := m.bench
	p := stepper.Output{Program: "the program", Text: b.output, Placeholder: "No output.", Tail: b.failed}
	if p.Text == "" {
		p.Text, p.Tail = b.travel.Output(), true
	}
	if b.repeat.Truncated() != "" {
		p.Placeholder = "No output so far. " + b.repeat.Truncated()
	}
	switch {
	case b.ofMain:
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
	if b.ofMain {
		b.journal.ShowOutput = false
	}
	if b.source == nil && a.source != nil {
		b.text.Top = firstLineOfInterest(a.source)
	}
	b.record(stepper.NewTravel(a.story()), a.source, a.output())
	b.lineReport = a.cost
	if a.status() == grade.Passed { // else the end is near what is wrong
		b.travel.StartAtFirstPart()
		b.moved()
	} else if cs := a.checks(); len(cs) > 0 && cs[0].Faults != "" && a.story().ByID(cs[0].Event) != nil {
		b.goTo(int(cs[0].Event))
		return
	}
	b.partitions.Summarize(b.travel)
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
	if b.focus == sourcePane && b.text.Mark > 0 {
		return b.text.Mark
	}
	return b.source.LineOf(b.travel.Current())
}

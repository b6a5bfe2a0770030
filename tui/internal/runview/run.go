// Package runview holds one run as the panes show it: its journal, its source, the state of the four views, and the
// ways to repeat it. A screen holds several runs, such as the graded and the live one, and shows one of them.
package runview

import (
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// Kind is the origin of a run. The panes show it as the run's name.
type Kind string

// The kinds of run. A run that the stepper was opened on has none.
const (
	Graded   Kind = "graded"
	Main     Kind = "Main"
	Workload Kind = "workload" // the run of a cost note
	Live     Kind = "live"     // the inputs at the prompt
	Cluster  Kind = "cluster"  // samples of a real cluster
)

// Run is a run and the user's position in it.
type Run struct {
	Kind   Kind
	Travel *stepper.Travel
	Source *stepper.SourceFile
	// Output is what the program printed, if that is known as a whole.
	Output string
	// Failed is set if the program ended with an error.
	Failed bool
	// Playing identifies the playback in progress, or is 0.
	Playing int
	// LineReport has the costs that are shown below the lines of source, or is nil.
	LineReport *cost.Report

	// Again reruns the program, and Repeat reruns it with faults. Each is nil if that is not possible.
	Again  stepper.RerunFunc
	Repeat *stepper.Repeat
	// Skipped lists the failing records that the run skipped.
	Skipped []journal.Work
	// Futures is the latest comparison of the run with and without a fault.
	Futures *stepper.FaultRuns

	Partitions stepper.PartitionsView
	PStates    stepper.PStatesView
	Journal    stepper.JournalView
	Text       stepper.SourceView
	// While they are open, Records replaces Partitions, and Entries replaces PStates.
	Records, Entries inspector.View

	inspected int // the position of Travel when Moved was last called
}

// New returns a run with an empty journal.
func New(kind Kind) *Run { return &Run{Kind: kind, Travel: stepper.NewTravel(nil)} }

// Load replaces the journal. The views keep their settings, and the keys their colors.
func (r *Run) Load(t *stepper.Travel, s *stepper.SourceFile, output string) {
	t.Keys.Inherit(r.Travel.Keys)
	r.Travel, r.Output, r.Playing, r.Failed = t, output, 0, false
	if s.First() != r.Source.First() {
		r.Source, r.LineReport = s, nil
	}
	r.Again, r.Skipped, r.Repeat, r.Futures = nil, nil, nil, nil
	r.Journal.OutputScroll, r.inspected = draw.Scroll{}, 0
	r.Moved()
}

// SetRepeat sets how the run is repeated with faults.
func (r *Run) SetRepeat(repeat *stepper.Repeat) {
	r.Repeat, r.Travel.Truncated = repeat, repeat.Truncated()
}

// EndMessage describes what follows the last entry.
func (r *Run) EndMessage() string {
	if r.Repeat == nil && r.Travel.Truncated != "" {
		return "End of the journal. " + r.Travel.Truncated
	}
	return r.Repeat.EndMessage()
}

// GoTo moves to position n of the journal.
func (r *Run) GoTo(n int) {
	r.Travel.GoTo(n)
	r.Moved()
}

// Moved makes the views follow the position.
func (r *Run) Moved() {
	r.Text.Mark = 0
	if e := r.Travel.Current(); e != nil {
		r.ShowFile(e.At)
	}
	r.PStates.ShowCurrent(r.Travel)
	r.Partitions.ShowCurrent(r.Travel)
	for _, v := range []*inspector.View{&r.Records, &r.Entries} {
		if r.Kind == Cluster {
			v.Poll()
		} else {
			v.Invalidate(r.Travel.Pos < r.inspected && r.Playing == 0)
		}
	}
	r.inspected = r.Travel.Pos
}

// ShowFile puts the file that contains a position into the source view.
func (r *Run) ShowFile(at string) {
	if s := r.Source.FileAt(at); s != r.Source {
		r.Source, r.Text.Scroll = s, draw.Scroll{Top: s.BodyStart()}
	}
}

// Stops chooses at most n positions at which a short playback of the entries after position from pauses. The last one
// is the end.
func (r *Run) Stops(from, n int) []int {
	var notable, stops []int
	for i := from; i < r.Travel.Limit-1; i++ {
		if Notable(r.Travel.All[i]) {
			notable = append(notable, i+1)
		}
	}
	n = min(n-1, len(notable))
	for i := range n {
		stops = append(stops, notable[i*len(notable)/n])
	}
	return append(stops, r.Travel.Limit)
}

// Notable reports whether an entry belongs in a short account of a run.
func Notable(e *journal.Entry) bool {
	switch e.Kind {
	case journal.Append, journal.Hop, journal.Write, journal.Ack, journal.Fault, journal.Fail, journal.Discard,
		journal.Phase, journal.Select, journal.Ask, journal.Print:
		return true
	}
	return false
}
